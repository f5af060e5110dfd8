@import io.lodestone.api.KeyText
@import io.lodestone.console.page.SavePage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.Map
@param Frame frame
@param SavePage page
!{var form = page.form();}
@template.part.layout(frame = frame, title = "Save the key", section = "keys", content = @`
  <div class="narrow">
    <h1>Save the key</h1>
    <p class="lead data muted"><bdi>${Formats.key(KeyText.parse(form.key()))}</bdi></p>
    @if(page.brokenJson().isPresent())
      <p class="notice warning" role="alert"><b>The current value is valid JSON, but the new one is not.</b> <span>The error is near ${page.brokenJson().get()}.</span></p>
    @endif
    <section class="card" aria-labelledby="diff-title"><h2 id="diff-title">Your changes</h2>@template.part.diff(diff = page.plan().diff().get())</section>
    <form class="card padded stack" method="post" action="${frame.to("edit").path()}" autocomplete="off">
      @template.part.hidden(values = frame.submissionFields())
      @template.part.hidden(values = Map.of("key", form.key(), "revision", Long.toString(form.revision()), "encoding", Formats.token(form.encoding()), "value", form.value()))
      <ul class="effects">
        @for(String effect : page.plan().effects())
          <li>${effect}</li>
        @endfor
      </ul>
      <p class="row">
        <button class="primary ${page.brokenJson().isPresent() ? "danger" : ""}" name="step" value="save">${page.brokenJson().isPresent() ? "Save anyway" : "Save"}</button>
        <button name="step" value="edit">Keep editing</button>
      </p>
    </form>
  </div>
`)
