@import io.lodestone.api.KeyText
@import io.lodestone.console.page.MomentsPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param MomentsPage page
@template.part.layout(frame = frame, title = "Recent deletions", section = "changes", content = @`
  <div class="heading"><h1>Deletions</h1></div>
  <%-- Changes and Restore each load one of these elements. Rows appear all at once, so that none moves. --%>
  <div id="deletions" data-details="${page.deletions().complete() ? null : frame.here().href()}">
    <section class="card" aria-labelledby="deletions-title">
      <h2 id="deletions-title">Recent deletions</h2>
      <ul class="deletions">
        @if(!page.deletions().complete())
          <li class="muted">Searching the backup…</li>
        @else
          @if(page.deletions().items().isEmpty() && page.deletions().failure().isEmpty())
            <li class="muted">The backup has no recent deletion that is still to be undone.</li>
          @endif
          @template.part.deletionRows(frame = frame, list = page.deletions())
        @endif
      </ul>
    </section>
  </div>
  <div id="mass-deletions" data-details="${page.complete() ? null : frame.here().href()}">
    @if(page.complete() && !page.massDeletions().isEmpty())
      <section class="card" aria-labelledby="mass-deletions-title">
        <h2 id="mass-deletions-title">Points before mass deletions</h2>
        <ul class="deletions">
          @for(var deletion : page.massDeletions())
            <li>
              <p><b><bdi>${KeyText.visible(deletion.text())}</bdi></b>, <span class="muted">@template.part.time(frame = frame, at = deletion.at())${deletion.capturedLate() ? " or earlier" : ""}</span></p>
              <a href="${frame.to("restore").with("at", deletion.revision()).with("target", frame.parameter("target").isEmpty() ? "etcd" : frame.parameter("target")).href()}">Use revision ${Formats.number(deletion.revision())}</a>
            </li>
          @endfor
          @if(page.moreMassDeletions())
            <li class="muted">Only the last ${page.massDeletions().size()} are listed.</li>
          @endif
        </ul>
      </section>
    @endif
  </div>
`)
