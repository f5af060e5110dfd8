@import io.lodestone.console.page.ChangesPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.List
@import java.util.Map
@param Frame frame
@param ChangesPage page
@template.part.layout(frame = frame, title = "Changes", section = "changes", slider = "here", content = @`
  <div class="heading">
    <h1>Changes</h1>
    @if(page.deleted() + page.changed() > 0)
      @template.part.bringBack(frame = frame, prefix = page.prefix(), kubernetes = page.kubernetes())
    @endif
  </div>
  @if(page.from().isEmpty())
    <div class="card empty">
      @if(frame.timeline().isPresent())
        <h2>What has changed since a moment?</h2>
        <p>Choose it with the slider, or take one of these.</p>
        <p class="row">
          @for(var since : List.of(Map.entry(1, "1 minute ago"), Map.entry(10, "10 minutes ago"), Map.entry(60, "1 hour ago"), Map.entry(1440, "1 day ago")))
            @if(frame.now().minusSeconds(60L * since.getKey()).isAfter(frame.timeline().get().from()))
              <a class="button" href="${frame.here().with("at", since.getValue()).href()}">${since.getValue()}</a>
            @endif
          @endfor
          <a class="button" href="${frame.here().with("at", frame.timeline().get().from()).href()}">The backup's beginning</a>
        </p>
      @else
        <h2>Changes are read from a backup</h2>
        <p>This cluster has none that the console can read. <a href="${frame.to("backups").href()}">Set one up</a>, or <a href="${frame.to("watch").href()}">watch changes as they happen</a>.</p>
      @endif
    </div>
  @else
    @template.part.prefixForm(target = frame.then("changes"), prefix = page.prefix(), button = "Filter")
    <div class="card">
      <div class="bar-top">
        <p class="counts"><span class="badge ${page.deleted() > 0 ? "deleted" : ""}">${Formats.number(page.deleted())} deleted</span> <span class="badge ${page.changed() > 0 ? "changed" : ""}">${Formats.number(page.changed())} changed</span> <span class="badge ${page.added() > 0 ? "added" : ""}">${Formats.number(page.added())} added</span></p>
        <span class="muted">revision ${Formats.number(page.from().get())} to ${Formats.number(page.to().get())}</span>
      </div>
      @if(page.changes().isEmpty())
        <div class="empty"><h2>No key differs</h2><p>Choose an earlier moment, or a shorter prefix.</p></div>
      @else
        <ul class="tree changes">
          @for(var change : page.changes())
            <li><a href="${frame.to("compare").with("key", change.key()).with("from", page.from().get()).with("to", page.to().get()).href()}"><span class="badge ${Formats.token(change.kind())}">${Formats.words(change.kind())}</span> <bdi class="data">${Formats.key(change.key())}</bdi></a></li>
          @endfor
        </ul>
      @endif
      @if(page.total() > page.changes().size())
        <p class="foot muted">These are the first ${page.changes().size()} of ${Formats.number(page.total())}. Filter by a prefix to see the others.</p>
      @endif
    </div>
  @endif
`)
