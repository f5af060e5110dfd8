@import io.lodestone.api.KeyText
@import io.lodestone.console.page.ActivityPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param ActivityPage page
@template.part.layout(frame = frame, title = "Activity", section = "activity", content = @`
  <div class="heading"><h1>Activity</h1></div>
  <form class="row search" action="/activity" role="search">
    <input id="prefix" name="text" aria-label="Key, user, action or cluster" placeholder="Key, user, action or cluster" autocomplete="off" autocapitalize="off" spellcheck="false" value="${page.filter()}">
    <button>Filter</button>
  </form>
  <div id="activity" data-live>
    <div>
      @for(var job : page.running())
        <p class="notice running"><a href="/jobs/${job.id()}">${job.title()}</a> <span>${job.cluster()} · ${job.text()}</span></p>
      @endfor
    </div>
    <div>
      @if(!page.outages().isEmpty())
        <section class="card" aria-labelledby="outages-title">
          <h2 id="outages-title">Outages since the console started</h2>
          <table class="stacks dense">
            <thead><tr><th>Cluster</th><th>Started</th><th>State</th></tr></thead>
            <tbody>
              @for(var outage : page.outages())
                <tr>
                  <th scope="row"><a href="/clusters/${outage.cluster()}">${outage.cluster()}</a></th>
                  <td data-label="Started">@template.part.time(frame = frame, at = outage.from())</td>
                  <td class="wide prose"><span class="badge ${outage.to().isPresent() ? "" : "problem"}">${outage.to().isPresent() ? "resolved" : "down"}</span> <span class="muted">${outage.text()}</span></td>
                </tr>
              @endfor
            </tbody>
          </table>
        </section>
      @endif
    </div>
    @if(page.audit().isEmpty())
      <div class="card empty"><h2>${page.filter().isEmpty() ? "No activity yet" : "No matching activity"}</h2><p>Every change made through the console is listed here, with who made it. etcd does not record who made any other change.</p></div>
    @else
      <div class="card"><table class="stacks dense audit">
        <thead><tr><th>Action</th><th>Time</th><th>User</th><th>Cluster</th><th class="number">Revision before</th><th>Result</th></tr></thead>
        <tbody>
          @for(var entry : page.shown())
            <tr>
              <th scope="row">${entry.action()} <bdi class="sub data muted">${Formats.shortened(KeyText.visible(entry.subject()), 80)}</bdi></th>
              <td data-label="Time">@template.part.time(frame = frame, at = entry.at())</td>
              <td data-label="User"><bdi>${KeyText.visible(entry.user())}</bdi></td>
              <td data-label="Cluster">${entry.cluster()}</td>
              <td data-label="Revision before" class="number">${entry.revision() == 0 ? Formats.UNKNOWN : Formats.number(entry.revision())}</td>
              <td class="wide prose"><span class="badge ${entry.result()}">${entry.result()}</span> <span class="muted">${KeyText.visible(entry.detail())}</span></td>
            </tr>
          @endfor
        </tbody>
      </table>
      @if(page.isFull())
        <p class="foot muted">Showing only the newest entries. Use the filter, or read the audit log's file.</p>
      @endif
      </div>
    @endif
  </div>
`)
