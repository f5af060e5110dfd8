@import io.lodestone.console.request.Failure
@import io.lodestone.console.web.Frame
@param Frame frame
@param Failure page
@template.part.layout(frame = frame, title = "That did not work", section = "", content = @`
  <h1>That did not work</h1>
  @if(frame.here().path().matches(".*/(keys?|search|changes|restore)"))
    @template.part.moment(frame = frame)
  @endif
  <div id="failure">@template.part.failure(failure = page)</div>
  <p class="row">
    @if(frame.cluster().filter(known -> known.answering() == 0).isPresent() && frame.timeline().isPresent() && frame.parameter("at").isEmpty())
      <a class="button primary" href="${frame.to("keys").with("prefix", frame.parameter("prefix")).with("at", frame.timeline().get().lastRevision()).href()}">Show the keys in the backup</a>
    @endif
    @if(frame.cluster().isPresent())
      <a class="button" href="${frame.to("").without("lineage").href()}">Overview of ${frame.cluster().get().name()}</a>
    @endif
    <a class="button" href="/">All clusters</a>
  </p>
`)
