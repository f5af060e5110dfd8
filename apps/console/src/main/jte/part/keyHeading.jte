@import com.google.protobuf.ByteString
@import io.lodestone.api.KeyText
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param ByteString key
@template.part.crumbs(path = key, target = frame.then("keys"))
<h1 class="data"><bdi>${Formats.key(key)}</bdi></h1>
@if(!Formats.key(key).equals(KeyText.of(key)))
  <details class="whole"><summary>Show the full key (${Formats.bytes((double) key.size())})</summary><p class="data"><bdi>${KeyText.of(key)}</bdi></p></details>
@endif
