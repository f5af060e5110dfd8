@import io.lodestone.console.page.KeysPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param KeysPage page
@template.part.layout(frame = frame, title = "Keys", section = "keys", content = @`
  <div class="heading">
    <h1>Keys</h1>
    <p class="row">
      @if(frame.moment().isPresent())
        <a class="button" href="${frame.then("changes").with("prefix", frame.parameter("prefix")).href()}">Changes since then</a>
        @template.part.bringBack(frame = frame, prefix = page.prefix(), kubernetes = page.kubernetes())
      @else
        <a class="button" href="${frame.to("watch").with("prefix", frame.parameter("prefix")).href()}">Watch</a>
        @if(frame.mayChange() && !page.kubernetes())
          <a class="button primary" href="${frame.to("edit").with("prefix", page.prefix()).href()}">New key</a>
        @endif
      @endif
    </p>
  </div>
  @template.part.moment(frame = frame)
  @template.part.searchForm(frame = frame, prefix = page.prefix())
  <div id="level" class="card" data-live="${page.changesRead().isPresent() ? "until-loaded" : null}" data-source="${page.changesRead().isPresent() ? frame.here().href() : null}" data-details="${page.entries().isEmpty() || !frame.parameter("details").isEmpty() ? null : frame.here().with("details", "true").href()}">
    <div class="bar-top">@template.part.crumbs(path = page.prefix(), target = frame.then("keys"))<span class="muted">revision ${Formats.number(page.revision())}</span></div>
    @if(page.changesRead().isPresent())
      <div class="empty">
        <span class="spinner"></span>
        <h2>Reading this point in time from the backup</h2>
        <p>${page.changesRead().get() == 0 ? "Finding the keys that existed then." : Formats.count(page.changesRead().get(), "change") + " read so far."} After this, its folders and earlier points open instantly.</p>
        <noscript><p><a href="${frame.here().href()}">Reload</a></p></noscript>
      </div>
    @elseif(page.entries().isEmpty())
      <div class="empty">
        <h2>${page.prefix().isEmpty() ? "There are no keys" : "No keys with this prefix"}${frame.moment().isPresent() ? " at this point in time" : ""}</h2>
        <p>${frame.hasRepository() ? "To see deleted keys, drag the slider back to a time when they existed." : page.prefix().isEmpty() ? "Keys appear here as soon as a client writes them." : "Try a shorter prefix. Prefixes are case-sensitive."}</p>
      </div>
    @else
      <ul class="tree entries">
        @for(var entry : page.entries())
          !{var details = page.detailsOf(entry);}
          <li><a class="${entry.folder() ? "folder" : "leaf"}" href="${(entry.folder() ? frame.then("keys").with("prefix", entry.path()) : frame.then("key").with("key", entry.path())).href()}"><bdi class="data">${page.name(entry)}</bdi><bdi class="preview data muted">${details.map(known -> known.preview()).orElse("")}</bdi><span class="amount muted ${entry.folder() ? "" : "optional"}">${entry.folder() ? details.map(known -> known.count()).orElse("") : "revision " + Formats.number(entry.modRevision())}</span><span class="amount size muted">${details.map(known -> known.size()).orElse("")}</span></a></li>
        @endfor
      </ul>
    @endif
    @if(page.next().isPresent() || !frame.parameter("from").isEmpty())
      <p class="foot">
        @if(!frame.parameter("from").isEmpty())
          <a class="button" href="${frame.here().without("from").href()}">First page</a>
        @endif
        @if(page.next().isPresent())
          <a class="button" href="${frame.here().with("from", page.next().get()).href()}">More keys</a>
        @endif
      </p>
    @endif
  </div>
`)
