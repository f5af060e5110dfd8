@import io.lodestone.console.page.InspectionsPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.Optional
@param Frame frame
@param InspectionsPage page
@template.part.layout(frame = frame, title = "Inspections", section = "inspections", content = @`
  <div class="heading">
    <h1>Inspections</h1>
    @if(frame.mayChange())
      <a class="button primary" href="${frame.action("inspect").href()}">Inspect now…</a>
    @endif
  </div>
  @if(page.failure().isPresent())
    @template.part.failure(failure = page.failure().get())
  @endif
  @if(!page.inspections().isEmpty())
    <div class="card">
      @for(var run : page.inspections())
        <details class="run" open="${run.equals(page.inspections().get(0))}">
          <summary>
            <b>${Formats.time(run.at())}</b>
            @if(run.problems() > 0)<span class="badge problem">${Formats.count(run.problems(), "problem")}</span>@endif
            @if(run.warnings() > 0)<span class="badge warning">${Formats.count(run.warnings(), "warning")}</span>@endif
            @if(run.problems() + run.warnings() == 0)<span class="badge fine">no issues</span>@endif
          </summary>
          <table class="stacks">
            <thead><tr><th>Check</th><th>Subject</th><th>Finding</th></tr></thead>
            <tbody>
              @for(var finding : run.findings())
                <tr>
                  <th scope="row"><div class="named">@template.part.verdict(verdict = Optional.of(finding.verdict()))${finding.inspection()}</div></th>
                  <td class="wide data"><bdi>${finding.subject()}</bdi></td>
                  <td class="wide prose"><bdi>${finding.seen()}</bdi>@if(!finding.hint().isEmpty())<b class="hint">${Formats.sentence(finding.hint())}</b>@endif</td>
                </tr>
              @endfor
            </tbody>
          </table>
        </details>
      @endfor
    </div>
  @else
    <div class="card empty">
      <h2>This cluster has not been inspected yet</h2>
      <p>An agent that <code>lodestone init</code> has set up inspects it every hour, so its first findings appear here within the hour. Any other agent needs this in its settings:</p>
      @template.part.command(text = "schedules:\n  inspect: every hour")
    </div>
  @endif
`)
