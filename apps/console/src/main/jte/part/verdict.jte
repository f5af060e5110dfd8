@import io.lodestone.console.text.Formats
@import io.lodestone.inspect.InspectionFinding.Verdict
@import java.util.Optional
@param Optional<Verdict> verdict
<span class="dot ${verdict.map(Formats::token).orElse("unknown")}" role="img" aria-label="${verdict.map(Formats::words).orElse("not checked yet")}"></span>
