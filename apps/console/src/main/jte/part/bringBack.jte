@import com.google.protobuf.ByteString
@import io.lodestone.console.web.Frame
@param Frame frame
@param ByteString prefix
@param boolean kubernetes
@if(frame.mayChange())
  !{var action = frame.bringBack(prefix, kubernetes);}
  @if(action.isPresent())
    <a class="button primary" href="${action.get().href()}">Bring this back…</a>
  @endif
@endif
