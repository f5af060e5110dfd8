@import com.google.protobuf.ByteString
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param ByteString prefix
<form class="row search" action="${frame.to("search").path()}" role="search">
  @template.part.hidden(values = frame.then("search").with("prefix", prefix).parameters())
  <input id="prefix" class="data" name="text" aria-label="Part of a key name" placeholder="${prefix.isEmpty() ? "Any part of a key name" : "Any part of a name in " + Formats.key(prefix)}" autocomplete="off" autocapitalize="off" spellcheck="false" value="${frame.parameter("text")}">
  <button>Search</button>
  <button name="asPrefix" value="true">Open as prefix</button>
</form>
