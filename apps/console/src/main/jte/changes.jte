@import io.lodestone.console.page.ChangesPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import io.lodestone.repository.contents.KeyChange.Kind
@import java.util.List
@import java.util.Map
@param Frame frame
@param ChangesPage page
@template.part.layout(frame = frame, title = "Changes", section = "changes", content = @`
  <div class="heading">
    <h1>Changes</h1>
    @if(page.deleted() + page.changed() > 0 && frame.parameter("text").isEmpty())
      @template.part.bringBack(frame = frame, prefix = page.prefix(), kubernetes = page.kubernetes())
    @endif
  </div>
  @template.part.moment(frame = frame)
  @if(page.from().isEmpty())
    <div class="card empty">
      @if(frame.timeline().isPresent())
        <h2>What has changed, and when?</h2>
        <p>Drag the slider to a starting point, or pick one:</p>
        <p class="row">
          @for(var since : List.of(Map.entry(1, "1 minute ago"), Map.entry(10, "10 minutes ago"), Map.entry(60, "1 hour ago"), Map.entry(1440, "1 day ago")))
            @if(frame.now().minusSeconds(60L * since.getKey()).isAfter(frame.timeline().get().from()))
              <a class="button" href="${frame.here().with("at", since.getValue()).href()}">${since.getValue()}</a>
            @endif
          @endfor
          <a class="button" href="${frame.here().with("at", frame.timeline().get().from()).href()}">Start of the backup</a>
        </p>
      @else
        <h2>This page needs a backup</h2>
        <p>The console cannot read one for this cluster. <a href="${frame.to("backups").href()}">Set one up</a>, or <a href="${frame.to("watch").href()}">watch changes as they happen</a>.</p>
      @endif
    </div>
    @if(frame.timeline().isPresent())
      @template.part.deletions(frame = frame)
    @endif
  @else
    @if(page.damaged())
      <p class="notice problem" role="alert"><b>A part of the backup is damaged.</b> <span>The list has the right keys, but a row may lack its time or show an earlier write, so its undo may miss keys. <a href="${frame.to("backups").href()}">Backups</a> lists the restorable points.</span></p>
    @endif
    @if(page.lag().isPresent())
      <p class="notice warning">${Formats.sentence(page.lag().get())}</p>
    @endif
    <form class="row search" action="${frame.here().path()}" role="search">
      @template.part.hidden(values = frame.here().without("prefix").without("text").parameters())
      <input class="data" name="prefix" aria-label="Key prefix" placeholder="Key prefix" autocomplete="off" autocapitalize="off" spellcheck="false" value="${frame.parameter("prefix")}">
      <input id="prefix" class="data" name="text" aria-label="Part of a key name" placeholder="Any part of a key name" autocomplete="off" autocapitalize="off" spellcheck="false" value="${frame.parameter("text")}">
      <button>Filter</button>
    </form>
    <div class="card">
      <div class="bar-top">
        <nav class="segments" aria-label="Kind of change">
          <a href="${frame.here().without("kind").href()}" aria-current="${frame.parameter("kind").isEmpty() ? "true" : null}">All</a>
          @for(Kind kind : List.of(Kind.DELETED, Kind.CHANGED, Kind.ADDED))
            <a href="${frame.here().with("kind", Formats.token(kind)).href()}" aria-current="${frame.parameter("kind").equals(Formats.token(kind)) ? "true" : null}">${Formats.number(page.count(kind))} ${Formats.words(kind)}</a>
          @endfor
        </nav>
        <span class="muted">from revision ${Formats.number(page.from().get())} to ${Formats.number(page.to().get())}</span>
      </div>
      @if(page.changes().isEmpty())
        <div class="empty"><h2>No changes</h2><p>Choose an earlier point in time, or remove a filter.</p></div>
      @else
        <ul class="log">
          @for(var group : page.groups())
            !{var write = group.write();}
            !{boolean kubernetes = page.ofKubernetes().test(group.path());}
            <li>
              <span class="stamp">@if(write.isPresent())${write.get().at().map(at -> Formats.shortTime(at, frame.now())).orElse("")}${write.get().capturedLate() ? " or earlier" : ""} <span class="muted">revision ${Formats.number(write.get().revision())}</span>@else<span class="muted">time not recorded</span>@endif</span>
              <div class="keys">
                @for(var change : group.changes().subList(0, group.shown()))
                  <a href="${frame.to("compare").with("key", change.key()).with("from", page.from().get()).with("to", page.to().get()).href()}"><span class="badge ${Formats.token(change.kind())}">${Formats.words(change.kind())}</span> <bdi class="data">${Formats.key(change.key())}</bdi></a>
                @endfor
                @if(group.changes().size() > group.shown())<p class="muted">and ${Formats.number(group.changes().size() - group.shown())} more</p>@endif
              </div>
              @if(frame.mayChange() && group.hasEarlierState())
                !{var undo = frame.undo(group, kubernetes);}
                @if(undo.isPresent())
                  <a class="undo" href="${undo.get().href()}">Bring back the state before this…</a>
                @endif
              @endif
            </li>
          @endfor
        </ul>
      @endif
      @if(page.matching() > page.changes().size())
        <p class="foot muted">Showing ${page.matching() > ChangesPage.MOST_SORTED || frame.parameter("sort").equals("name") ? "only" : "the newest"} ${page.changes().size()} of ${Formats.number(page.matching())} keys. Use a filter to see the others.</p>
      @endif
    </div>
  @endif
`)
