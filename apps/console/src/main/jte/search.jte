@import io.lodestone.console.page.SearchPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param SearchPage page
@template.part.layout(frame = frame, title = "Search", section = "keys", content = @`
  <div class="heading">
    <h1>Search keys</h1>
    @if(!frame.parameter("prefix").isEmpty())
      <a class="button" href="${frame.here().without("prefix").without("from").href()}">Search all keys</a>
    @endif
  </div>
  @template.part.moment(frame = frame)
  @template.part.searchForm(frame = frame, prefix = page.prefix())
  <div id="level" class="card" data-live="${page.hasNotBegun() ? "until-loaded" : null}" data-source="${page.hasNotBegun() ? frame.here().href() : null}">
    <div class="bar-top">@template.part.crumbs(path = page.prefix(), target = frame.then("keys"))<span class="muted">${Formats.number(page.matches().size())} found in ${Formats.count(page.searched(), "key")}</span></div>
    @if(page.hasNotBegun())
      <div class="empty"><span class="spinner"></span><h2>Reading the keys</h2><p>The search starts as soon as they are available.</p></div>
    @elseif(page.matches().isEmpty())
      <div class="empty"><h2>${page.next().isPresent() ? "No matches so far" : "No matches"}</h2><p>${frame.timeline().isPresent() ? "To find a deleted key, drag the slider back to a time when it existed." : "The search looks at key names, not at values."}</p></div>
    @else
      <ul class="tree">
        @for(var match : page.matches())
          <li><a class="leaf" href="${frame.then("key").with("key", match.key()).href()}"><bdi class="data">${Formats.key(match.key())}</bdi><span class="muted optional">revision ${Formats.number(match.modRevision())}</span></a></li>
        @endfor
      </ul>
    @endif
    @if(page.next().isPresent())
      <p class="foot"><a class="button" href="${frame.here().with("from", page.next().get()).href()}">Keep searching</a> <span class="muted">Not all keys have been searched yet.</span></p>
    @endif
  </div>
`)
