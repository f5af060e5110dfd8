@import io.lodestone.console.page.ComparePage
@import io.lodestone.console.web.Frame
@param Frame frame
@param ComparePage page
@template.part.layout(frame = frame, title = "Compare", section = "keys", content = @`
  <div class="title-row">
    <div>
      @template.part.keyHeading(frame = frame, key = page.key())
      <h2>From ${page.from().label()} to ${page.to().label()}</h2>
    </div>
    <p class="row">
      @if(page.diff().masked() && frame.mayChange())
        <a class="button" href="${frame.here().with("reveal", "true").href()}">Reveal the Secret</a>
      @endif
      <a class="button" href="${frame.to("history").with("key", page.key()).href()}">History</a>
      @if(page.from().exists())
        <a class="button" href="${frame.to("key").with("key", page.key()).with("version", page.from().revision().get()).href()}">Open ${page.from().label()}</a>
      @endif
    </p>
  </div>
  <div class="card">@template.part.diff(diff = page.diff())</div>
`)
