@import com.google.protobuf.ByteString
@import io.lodestone.api.KeyText
@import io.lodestone.console.text.Link
@param Link target
@param ByteString prefix
@param String button
<form class="row search" action="${target.path()}" role="search">
  @template.part.hidden(values = target.parameters())
  <input id="prefix" class="data" name="prefix" aria-label="Key prefix" placeholder="Key prefix" autocomplete="off" autocapitalize="off" spellcheck="false" value="${KeyText.of(prefix)}">
  <button>${button}</button>
</form>
