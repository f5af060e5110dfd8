@import io.lodestone.console.keys.ValueEncoding
@import io.lodestone.console.page.EditPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.Map
@param Frame frame
@param EditPage page
@template.part.layout(frame = frame, title = page.revision() == 0 ? "New key" : "Edit key", section = "keys", content = @`
  <div class="heading"><h1>${page.revision() == 0 ? "New key" : "Edit key"}</h1></div>
  @if(page.conflict().isPresent())
    <div class="notice warning" role="alert"><b>Someone else changed this key while you were editing, so nothing was saved.</b> <span>Saving again would change their value as follows:</span></div>
    <div class="card">@template.part.diff(diff = page.conflict().get())</div>
  @elseif(page.failure().isPresent())
    @template.part.failure(failure = page.failure().get())
  @endif
  <%-- After Back, the page has the newest revision, so the browser must not refill the text of an older one. --%>
  <form class="card padded stack" method="post" action="${frame.to("edit").path()}" autocomplete="off">
    @template.part.hidden(values = frame.submissionFields())
    @template.part.hidden(values = Map.of("revision", Long.toString(page.revision()), "encoding", Formats.token(page.encoding())))
    <label class="field">Key <input class="data" name="key" value="${page.key()}" readonly="${page.revision() > 0}" required autocomplete="off" autocapitalize="off" spellcheck="false"></label>
    <%-- Browsers drop a line break at the beginning of a text area. --%>
    <div class="field"><label for="value">Value</label><textarea id="value" class="data" name="value" rows="16" autocomplete="off" autocapitalize="off" spellcheck="false">${"\n" + page.value()}</textarea></div>
    <%-- The hidden encoding says how the text is written. These buttons only ask for a conversion. --%>
    <fieldset class="row">
      <legend class="unseen">Value encoding</legend>
      <label><input id="view-text" type="radio" name="view" value="text" checked="${page.encoding() != ValueEncoding.ESCAPED}" data-presses="convert"> Text${page.encoding() == ValueEncoding.CRLF ? " (CRLF line endings)" : ""}</label>
      <label><input id="view-escaped" type="radio" name="view" value="escaped" checked="${page.encoding() == ValueEncoding.ESCAPED}" data-presses="convert"> Escaped, with <code>\n</code> and <code>\xHH</code></label>
    </fieldset>
    <p class="row">
      <button class="primary" name="step" value="review">Save…</button>
      <button id="convert" name="step" value="convert" formnovalidate data-without-script>Convert</button>
      <a class="button" href="${(page.revision() == 0 ? frame.to("keys").with("prefix", frame.parameter("prefix")) : frame.to("key").with("key", page.key())).href()}">Cancel</a>
      <span class="muted">${page.revision() == 0 ? "An existing key will not be overwritten." : "Saving fails if the key has changed since revision " + Formats.number(page.revision()) + "."}</span>
    </p>
  </form>
`)
