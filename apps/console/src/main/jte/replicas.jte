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
        <p>A replica is a live copy that serves reads and can take over from this cluster. A standby does the same from the backup alone. Start one with <code>lodestone replica</code>, and add it to the console's settings:</p>
        @template.part.command(text = "console:\n  clusters:\n    " + frame.cluster().get().name() + ": {replicas: [10.0.0.9:2389]}")
      </div>
    @else
      <div class="card"><table class="stacks dense">
        <thead><tr><th>Replica</th><th class="number">Revision</th><th class="number">Lag</th><th class="number">Size</th><th>Last verified</th><th>A promotion would lose</th><th><span class="unseen">Actions</span></th></tr></thead>
        <tbody>
          @for(var replica : page.replicas())
            <tr>
              <th scope="row">
                <div class="named">@template.part.verdict(verdict = Optional.of(replica.hasNoProblem() ? Verdict.FINE : Verdict.PROBLEM))<span class="data">${replica.endpoint()}</span></div>
                @if(replica.standby().isPresent())
                  !{var standby = replica.standby().get();}
                  <div class="muted">standby${standby.paused() ? ", paused" : standby.delaySeconds() > 0 ? ", delayed by " + Formats.seconds(standby.delaySeconds()) : ""}</div>
                @endif
                @if(replica.fault().isPresent())<div class="muted">${Formats.sentence(replica.fault().get())}</div>@endif
              </th>
              @if(replica.promoted())
                <td colspan="6" class="wide muted">It has been promoted, and takes writes. Point this cluster's endpoints at it.</td>
              @elseif(replica.failure().isPresent() || !replica.sameCluster())
                <td colspan="6" class="wide muted">${replica.failure().map(failure -> Formats.sentence(failure.message())).orElse("This is not a replica of this cluster, or it has been promoted.")}</td>
              @else
                <td data-label="Revision" class="number">${Formats.number(replica.revision())}</td>
                <td data-label="Lag" class="number">${Formats.count(replica.lagRevisions(), "revision")}</td>
                <td data-label="Size" class="number">${Formats.bytes((double) replica.sizeBytes())}</td>
                <td data-label="Last verified" class="wide">@if(replica.provedAt().isPresent())@template.part.time(frame = frame, at = replica.provedAt().get()) <span class="muted">at revision ${Formats.number(replica.provedRevision().get())}</span>@else<span class="muted">not yet</span>@endif</td>
                <td data-label="A promotion would lose" class="wide">
                  @if(replica.promotion().isPresent())
                    !{var promotion = replica.promotion().get();}
                    ${promotion.lostRevisions() == 0 ? "no known write" : Formats.count(promotion.lostRevisions(), "revision")}
                    <span class="muted">after revision ${Formats.number(promotion.keptRevision())}</span>
                  @else
                    ${Formats.UNKNOWN}
                  @endif
                </td>
                <td class="wide">
                  @if(frame.mayChange() && replica.standby().isPresent())
                    <a href="${frame.action(replica.standby().get().paused() ? "resume" : "pause").with("replica", replica.endpoint()).href()}">${replica.standby().get().paused() ? "Resume…" : "Pause…"}</a>
                  @endif
                  @if(frame.mayChange() && replica.promotion().isPresent())
                    <a href="${frame.action("promote").with("replica", replica.endpoint()).href()}">Promote…</a>
                  @endif
                  @if(frame.mayChange() && replica.standby().isPresent() && replica.standby().get().paused())
                    <a href="${frame.action("promote").with("replica", replica.endpoint()).with("dropLeasedKeys", "true").href()}">Promote without leased keys…</a>
                  @endif
                </td>
              @endif
            </tr>
          @endfor
        </tbody>
      </table></div>
    @endif
  </div>
  @for(var replica : page.replicas())
    @if(frame.mayChange() && replica.standby().isPresent())
      <section class="card"><div class="padded stack">
        <h2>Roll ${replica.endpoint()} forward</h2>
        <p>Take the standby to just before a mistake, and pause it there.</p>
        <form class="row search" action="${frame.action("roll-forward").path()}">
          @template.part.hidden(values = frame.action("roll-forward").with("replica", replica.endpoint()).parameters())
          <input name="at" aria-label="Time or revision to roll forward to" placeholder="Time or revision" required autocomplete="off">
          <button>Roll forward…</button>
        </form>
      </div></section>
    @endif
  @endfor
`)
