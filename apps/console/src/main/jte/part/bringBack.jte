@import com.google.protobuf.ByteString
@import io.lodestone.console.web.Frame
@param Frame frame
@param ByteString prefix
@param boolean kubernetes
@if(frame.mayChange())
  <a class="button primary" href="${(kubernetes ? frame.then("actions/restore-objects").with("key", prefix) : frame.then("actions/restore-prefix").with("prefix", prefix)).href()}">Bring this back…</a>
@endif
