@import io.lodestone.api.KeyText
@import io.lodestone.console.page.MomentsPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param MomentsPage page
@template.part.layout(frame = frame, title = "Recent deletions", section = "changes", content = @`
  <div class="heading"><h1>Deletions</h1></div>
  <%-- Changes and Restore load this element after their own content. --%>
  <div id="deletions" data-details="${page.complete() ? null : frame.here().href()}">
    @if(!page.massDeletions().isEmpty())
      <section class="card" aria-labelledby="mass-deletions-title">
        <h2 id="mass-deletions-title">Mass deletions</h2>
        <ul class="log">
          @for(var deletion : page.massDeletions())
            <li>
              <span class="stamp"><time datetime="${deletion.at().toString()}">${Formats.shortTime(deletion.at(), frame.now())}</time></span>
              <div class="keys"><a href="${frame.to("changes").with("at", deletion.revision()).with("kind", "deleted").href()}"><bdi>${KeyText.visible(deletion.text())}</bdi></a></div>
              <a class="undo" href="${frame.to("restore").with("at", deletion.revision()).href()}">Go back to revision ${Formats.number(deletion.revision())}…</a>
            </li>
          @endfor
        </ul>
      </section>
    @endif
    @if(!page.suggested().isEmpty())
      <section class="card" aria-labelledby="deletions-title">
        <h2 id="deletions-title">Largest recent deletions</h2>
        <ul class="log">
          @for(var moment : page.suggested())
            <li>
              <span class="stamp"><time datetime="${moment.at().toString()}">${Formats.shortTime(moment.at(), frame.now())}</time></span>
              <div class="keys"><a href="${frame.to("changes").with("at", moment.revision()).with("prefix", moment.path()).with("kind", "deleted").href()}"><span class="badge deleted">${Formats.count(moment.keys(), "key")}</span> <bdi class="data">${moment.path().isEmpty() ? "(several prefixes)" : Formats.key(moment.path())}</bdi></a></div>
              @if(frame.mayChange())
                <a class="undo" href="${frame.bringBack(moment.path(), moment.keys(), moment.revision(), page.ofKubernetes().test(moment.path())).href()}">Bring back the state before this…</a>
              @endif
            </li>
          @endfor
        </ul>
      </section>
    @endif
  </div>
`)
