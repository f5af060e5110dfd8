@import io.lodestone.console.page.KeysPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param KeysPage page
@template.part.layout(frame = frame, title = "Keys", section = "keys", slider = "here", content = @`
  <div class="heading">
    <h1>Keys</h1>
    <p class="row">
      @if(frame.moment().isPresent())
        <a class="button" href="${frame.then("changes").with("prefix", page.prefix()).href()}">Changes since</a>
        @template.part.bringBack(frame = frame, prefix = page.prefix(), kubernetes = page.kubernetes())
      @else
        <a class="button" href="${frame.to("watch").with("prefix", page.prefix()).href()}">Watch</a>
        @if(frame.mayChange() && !page.kubernetes())
          <a class="button primary" href="${frame.to("edit").with("prefix", page.prefix()).href()}">New key</a>
        @endif
      @endif
    </p>
  </div>
  @template.part.prefixForm(target = frame.then("keys"), prefix = page.prefix(), button = "Search")
  <div id="level" class="card" data-live="${page.changesRead().isPresent() ? "until-loaded" : null}" data-source="${page.changesRead().isPresent() ? frame.here().href() : null}">
    <div class="bar-top">@template.part.crumbs(path = page.prefix(), target = frame.then("keys"))<span class="muted">revision ${Formats.number(page.revision())}</span></div>
    @if(page.changesRead().isPresent())
      <div class="empty">
        <span class="spinner"></span>
        <h2>Reading this moment from the backup</h2>
        <p>${page.changesRead().get() == 0 ? "Finding the keys that existed then." : Formats.count(page.changesRead().get(), "change") + " so far."} Its folders and the moments before it will then open at once.</p>
        <noscript><p><a href="${frame.here().href()}">Look again</a></p></noscript>
      </div>
    @elseif(page.entries().isEmpty())
      <div class="empty">
        <h2>${page.prefix().isEmpty() ? "There are no keys" : "No key begins like this"}${frame.moment().isPresent() ? " at this moment" : ""}</h2>
        <p>${frame.hasRepository() ? "If there were some, drag the slider to the time when they existed." : page.prefix().isEmpty() ? "Keys show here as soon as a client writes them." : "Try a shorter prefix. Upper and lower case differ."}</p>
      </div>
    @else
      <ul class="tree">
        @for(var entry : page.entries())
          <li><a class="${entry.folder() ? "folder" : "leaf"}" href="${(entry.folder() ? frame.then("keys").with("prefix", entry.path()) : frame.then("key").with("key", entry.path())).href()}"><bdi class="data">${page.name(entry)}</bdi>@if(!entry.folder())<span class="muted"><span class="unseen">changed at </span>rev ${Formats.number(entry.modRevision())}</span>@endif</a></li>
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
