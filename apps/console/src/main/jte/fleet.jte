@import io.lodestone.console.monitor.Concern
@import io.lodestone.console.page.FleetPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import io.lodestone.inspect.InspectionFinding.Verdict
@import java.util.List
@param Frame frame
@param FleetPage page
@template.part.layout(frame = frame, title = "Clusters", section = "fleet", content = @`
  <div id="fleet" data-live>
    <div class="heading">
      <h1>Clusters</h1>
      <p class="counts">
        @for(Verdict verdict : List.of(Verdict.PROBLEM, Verdict.WARNING, Verdict.FINE))
          @if(page.count(verdict) > 0)
            <span class="badge ${Formats.token(verdict)}">${page.count(verdict)} ${verdict == Verdict.FINE ? "healthy" : "with " + Formats.words(verdict) + "s"}</span>
          @endif
        @endfor
      </p>
    </div>
    @if(page.clusters().isEmpty())
      <div class="card empty">
        <h2>No clusters yet</h2>
        <p>List them under <code>clusters</code> in the settings file, or start the console for a single cluster:</p>
        @template.part.command(text = "lodestone console --endpoints 10.0.0.1:2379")
      </div>
    @else
      <div class="card"><table class="stacks dense fleet">
        <thead><tr><th>Cluster</th><th>Members</th><th>Size</th><th class="number">Writes</th><th>Alarms</th><th class="number">Data at risk</th><th>Restore tested</th><th>Migration</th></tr></thead>
        <tbody>
          @for(var cluster : page.clusters())
            <tr id="cluster-${cluster.name()}">
              <th scope="row"><div class="named">@template.part.verdict(verdict = cluster.verdict())<div>
                <a href="/clusters/${cluster.name()}">${cluster.name()}</a>
                @if(cluster.verdict().isEmpty())
                  <span class="muted">checking…</span>
                @elseif(!cluster.concerns().isEmpty())
                  <span class="concern ${Formats.token(cluster.concerns().get(0).verdict())}">${cluster.concerns().get(0).text()}${cluster.concerns().size() > 1 ? " (+" + (cluster.concerns().size() - 1) + " more)" : ""}</span>
                @endif
              </div></div></th>
              <td data-label="Members">${cluster.answering()}/${cluster.members()} <span class="muted optional"><bdi>${cluster.leader().map(name -> "leader: " + Formats.shortened(name, 24)).orElse("")}</bdi></span></td>
              <td data-label="Size">@if(cluster.quotaBytes() > 0)@template.part.space(size = cluster.sizeBytes(), quota = cluster.quotaBytes())@else${Formats.UNKNOWN}@endif</td>
              <td data-label="Writes" class="number">${cluster.writesPerSecond().map(rate -> Formats.decimal(rate) + "/s").orElse(Formats.UNKNOWN)}</td>
              <td data-label="Alarms">@for(String alarm : cluster.alarms())<span class="badge ${cluster.isFence(alarm) ? "warning" : "problem"}">${cluster.isFence(alarm) ? "migration fence" : alarm}</span>@else<span class="muted none">${cluster.quotaBytes() > 0 ? "none" : Formats.UNKNOWN}</span>@endfor</td>
              <td data-label="Data at risk" class="number">${cluster.recoveryPointSeconds().map(Formats::loss).orElse(cluster.concerns().stream().anyMatch(concern -> concern.kind() == Concern.Kind.NOT_BACKED_UP) ? "all" : Formats.UNKNOWN)}</td>
              <td data-label="Restore tested">@if(cluster.provedUpTo().isPresent())@template.part.time(frame = frame, at = cluster.provedUpTo().get())@else<span class="muted">never</span>@endif</td>
              <td data-label="Migration">@if(cluster.migration().isPresent())<a class="badge accent" href="/clusters/${cluster.name()}/migration">${cluster.migration().get()}</a>@else<span class="muted none">none</span>@endif</td>
            </tr>
          @endfor
        </tbody>
      </table></div>
      @if(!page.deletions().isEmpty())
        <section class="card" aria-labelledby="deletions-title">
          <h2 id="deletions-title">Recent deletions</h2>
          <ul class="deletions">
            @for(var list : page.deletions().values())
              @template.part.deletionRows(frame = frame, list = list, withCluster = true)
            @endfor
          </ul>
        </section>
      @endif
    @endif
  </div>
`)
