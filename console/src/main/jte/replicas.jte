@import io.lodestone.console.page.ReplicasPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import io.lodestone.inspect.InspectionFinding.Verdict
@import java.util.Optional
@param Frame frame
@param ReplicasPage page
@template.part.layout(frame = frame, title = "Replicas", section = "replicas", content = @`
  <div class="heading"><h1>Replicas</h1></div>
  <div id="replicas" data-live>
    @if(page.replicas().isEmpty())
      <div class="card empty">
        <h2>No replicas are set up</h2>
        <p>A replica is a live copy that serves reads and can take over from this cluster. Start one with <code>lodestone replica</code>, and add it to the console's settings:</p>
        @template.part.command(text = "console:\n  clusters:\n    " + frame.cluster().get().name() + ": {replicas: [10.0.0.9:2389]}")
      </div>
    @else
      <div class="card"><table class="stacks dense">
        <thead><tr><th>Replica</th><th class="number">Revision</th><th class="number">Lag</th><th class="number">Size</th><th>Last verified</th></tr></thead>
        <tbody>
          @for(var replica : page.replicas())
            <tr>
              <th scope="row"><div class="named">@template.part.verdict(verdict = Optional.of(replica.failure().isEmpty() && replica.sameCluster() ? Verdict.FINE : Verdict.PROBLEM))<span class="data">${replica.endpoint()}</span></div></th>
              @if(replica.failure().isPresent() || !replica.sameCluster())
                <td colspan="4" class="wide muted">${replica.failure().map(failure -> Formats.sentence(failure.message())).orElse("This is not a replica of this cluster, or it has been promoted.")}</td>
              @else
                <td data-label="Revision" class="number">${Formats.number(replica.revision())}</td>
                <td data-label="Lag" class="number">${Formats.count(replica.lagRevisions(), "revision")}</td>
                <td data-label="Size" class="number">${Formats.bytes((double) replica.sizeBytes())}</td>
                <td data-label="Last verified" class="wide">@if(replica.provedAt().isPresent())@template.part.time(frame = frame, at = replica.provedAt().get()) <span class="muted">at revision ${Formats.number(replica.provedRevision().get())}</span>@else<span class="muted">not yet (see --verify-interval)</span>@endif</td>
              @endif
            </tr>
          @endfor
        </tbody>
      </table></div>
    @endif
  </div>
`)
