@import io.lodestone.api.KeyText
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Choices
@import io.lodestone.console.web.Frame
@param Frame frame
@param Choices page
@template.part.layout(frame = frame, title = "Which deletion do you mean?", section = "", content = @`
  <div class="narrow">
    <div class="heading"><h1>Which deletion do you mean?</h1></div>
    <p id="failure" class="notice"><b>Nothing was changed.</b> <span>${Formats.sentence(page.error().message())}</span></p>
    <div class="card">
      <ul class="deletions">
        @for(var candidate : page.candidates())
          <li>
            <p><bdi>${KeyText.visible(candidate.description())}</bdi></p>
            <a class="button" href="${frame.here().without("undoes").without("deletedAt").without("form").with("at", candidate.at()).with("lineage", candidate.lineage()).href()}">Choose…</a>
          </li>
        @endfor
      </ul>
    </div>
  </div>
`)
