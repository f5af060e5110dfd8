@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.time.Instant
@param Frame frame
@param Instant at
<time datetime="${at.toString()}" title="${Formats.time(at)}">${Formats.ago(at, frame.now())}</time>
