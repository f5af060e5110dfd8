@import io.lodestone.console.page.LeasesPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param LeasesPage page
@template.part.layout(frame = frame, title = "Leases", section = "leases", content = @`
  <div class="heading"><h1>Leases</h1><p class="muted">${Formats.count(page.total(), "lease")}</p></div>
  @if(page.leases().isEmpty())
    <div class="card empty"><h2>No leases</h2><p>Clients attach leases to keys that should disappear when the client does, such as locks and service registrations.</p></div>
  @else
    <div class="card">
      <table class="stacks">
        <thead><tr><th>Lease</th><th class="number">TTL</th><th>Remaining</th><th>Keys</th></tr></thead>
        <tbody>
          @for(var lease : page.leases())
            <tr>
              <th scope="row" class="data whole-word">${lease.id()}</th>
              <td data-label="TTL" class="number">${Formats.seconds((double) lease.grantedSeconds())}</td>
              <td data-label="Remaining"><span class="space"><span>${Formats.seconds((double) lease.remainingSeconds())}</span>@template.part.bar(share = (double) lease.remainingSeconds() / Math.max(1, lease.grantedSeconds()))</span></td>
              <td data-label="Keys" class="wide grow">
                @for(var key : lease.keys())
                  <a class="data line" href="${frame.to("key").with("key", key).href()}"><bdi>${Formats.key(key)}</bdi></a>
                @endfor
                <span class="muted">${lease.keyCount().map(count -> count == 0 ? "no keys" : count > lease.keys().size() ? "and " + Formats.number(count - lease.keys().size()) + " more" : "").orElse("too many keys to list")}</span>
              </td>
            </tr>
          @endfor
        </tbody>
      </table>
      @if(page.next().isPresent())
        <p class="foot"><a class="button" href="${frame.to("leases").with("from", page.next().get()).href()}">More leases</a></p>
      @endif
    </div>
  @endif
`)
