@import io.lodestone.console.keys.KeyVersions
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@import io.lodestone.console.web.Frame
@param Frame frame
@param KeyVersions page
@template.part.layout(frame = frame, title = "History", section = "keys", content = @`
  <form action="${frame.to("compare").path()}">
    @template.part.hidden(values = frame.to("compare").with("key", page.key()).parameters())
    <div class="title-row">
      <div>
        @template.part.keyHeading(frame = frame, key = page.key())
        <h2>History</h2>
      </div>
      <p class="row">
        <a class="button" href="${Link.to("/activity").with("text", page.key()).href()}">Console activity</a>
        <a class="button" href="${frame.to("key").with("key", page.key()).href()}">Current value</a>
        @if(page.versions().size() > 1)<button class="primary">Compare</button>@endif
      </p>
    </div>
    @if(page.failure().isPresent())
      @template.part.failure(failure = page.failure().get())
    @endif
    @if(page.versions().isEmpty())
      <div class="card empty"><h2>No versions of this key were found</h2><p>${frame.hasRepository() ? "Neither the cluster nor its backup has one. Check the spelling." : "Without a backup, only keys that still exist have a history."}</p></div>
    @else
      <div class="card">
        <table class="history">
          <thead><tr><th>From</th><th>To</th><th>Revision</th><th>Change</th><th class="number optional">Size</th><th class="grow">Time</th></tr></thead>
          <tbody>
            @for(int i = 0; i < page.versions().size(); i++)
              !{var version = page.versions().get(i);}
              <tr>
                <td><input type="radio" name="from" value="${version.revision()}" aria-label="Compare from revision ${version.revision()}" checked="${i == 1}"></td>
                <td><input type="radio" name="to" value="${version.revision()}" aria-label="Compare to revision ${version.revision()}" checked="${i == 0}"></td>
                <th scope="row" class="whole-word"><a href="${frame.to("key").with("key", page.key()).with("version", version.revision()).href()}">${Formats.number(version.revision())}</a></th>
                <td><span class="badge ${version.deleted() ? "deleted" : version.version() == 1 ? "created" : ""}">${version.deleted() ? "deleted" : version.version() == 1 ? "created" : "version " + Formats.number(version.version())}</span></td>
                <td class="number optional">${version.deleted() ? "" : Formats.bytes((double) version.sizeBytes())}</td>
                <td class="muted prose">${version.at().map(Formats::time).orElse("not recorded")}${version.capturedLate() ? " or earlier" : ""}</td>
              </tr>
            @endfor
          </tbody>
        </table>
        @if(page.next().isPresent())
          <p class="foot"><a class="button" href="${frame.here().with("before", page.next().get()).href()}">Older versions</a></p>
        @elseif(!frame.hasRepository())
          <p class="foot muted">Without a backup, the history only goes back to the last compaction or the key's creation.</p>
        @endif
      </div>
    @endif
  </form>
`)
