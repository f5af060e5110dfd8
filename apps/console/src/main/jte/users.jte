@import io.lodestone.console.page.UsersPage
@import io.lodestone.console.web.Frame
@param Frame frame
@param UsersPage page
@template.part.layout(frame = frame, title = "Users and roles", section = "users", content = @`
  <div class="heading"><h1>Users and roles</h1></div>
  @if(page.users().isEmpty() && page.roles().isEmpty())
    <div class="card empty">
      <h2>The cluster has no users</h2>
      <p>Anyone who can connect can read and write every key. To turn on authentication:</p>
      @template.part.command(text = "etcdctl user add root\netcdctl user grant-role root root\netcdctl auth enable")
    </div>
  @else
    @if(!page.authentication())
      <p class="notice problem" role="alert"><b>Authentication is off.</b> <span>These permissions have no effect: anyone who can connect can read and write every key. To turn it on, add the user root and run <code>etcdctl auth enable</code>.</span></p>
    @endif
    @if(page.truncated())
      <p class="notice warning">This list is truncated. Use etcdctl to see all users and roles.</p>
    @endif
    <section class="card" aria-labelledby="users-title">
      <h2 id="users-title">Users</h2>
      <table>
        <thead><tr><th>Name</th><th>Roles</th></tr></thead>
        <tbody>
          @for(var user : page.users())
            <tr><th scope="row" class="data"><bdi>${user.name()}</bdi></th><td class="data">@for(String role : user.roles())<bdi class="badge">${role}</bdi> @else<span class="muted">none</span>@endfor</td></tr>
          @endfor
        </tbody>
      </table>
    </section>
    <section class="card" aria-labelledby="roles-title">
      <h2 id="roles-title">Roles</h2>
      <table class="stacks">
        <thead><tr><th>Name</th><th>Permissions</th><th>Users</th></tr></thead>
        <tbody>
          @for(var role : page.roles())
            <tr>
              <th scope="row" class="data"><bdi>${role.name()}</bdi></th>
              <td data-label="Permissions" class="wide">@for(var grant : role.permissions())<div><span class="badge">${grant.access()}</span> <bdi class="data">${grant.keys()}</bdi></div>@else<span class="muted">none</span>@endfor</td>
              <td data-label="Users" class="wide data">@for(String user : role.users())<bdi>${user}</bdi> @else<span class="muted">nobody</span>@endfor</td>
            </tr>
          @endfor
        </tbody>
      </table>
    </section>
  @endif
`)
