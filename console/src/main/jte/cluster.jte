@import io.lodestone.api.KeyText
@import io.lodestone.console.monitor.Concern
@import io.lodestone.console.monitor.MemberHealth.MemberState
@import io.lodestone.console.page.ClusterPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param ClusterPage page
!{var summary = page.summary();}
@template.part.layout(frame = frame, title = "Overview", section = "overview", content = @`
  <div id="overview" data-live>
    <div class="heading">
      <h1>${summary.name()}</h1>
      @if(page.id().isPresent())
        <p class="muted">id <span class="data">${page.id().get()}</span> · revision ${Formats.number(summary.revision())}</p>
      @endif
    </div>
    <ul class="concerns">
      @for(var concern : summary.concerns())
        <li class="notice ${Formats.token(concern.verdict())}">
          <b>${Formats.sentence(concern.text())}</b>
          @if(concern.kind() == Concern.Kind.BACKUP_FAILS && page.backupFailure().isPresent())
            <span>${Formats.sentence(page.backupFailure().get().message())} ${Formats.sentence(page.backupFailure().get().hint())}</span>
          @elseif(concern.kind() == Concern.Kind.ALARM && frame.mayChange())
            @for(String alarm : summary.alarms())
              @if(alarm.equals("NOSPACE"))
                <a href="${frame.action("free-space").href()}">Free space…</a>
              @endif
              @if(!summary.isFence(alarm))
                <a href="${frame.action("disarm").with("alarm", alarm).href()}">Disarm ${alarm}…</a>
              @endif
            @endfor
          @elseif(concern.kind() == Concern.Kind.DOWN && frame.hasRepository())
            <span>${frame.timeline().map(backup -> "The backup reaches to " + Formats.time(backup.to()) + ".").orElse("")}</span>
            <a href="${frame.to("restore").href()}">Plan a restore</a>
          @elseif(!concern.kind().page().isEmpty())
            <a href="${frame.to(concern.kind().page()).href()}">See ${concern.kind().page()}</a>
          @endif
        </li>
      @endfor
    </ul>
    <section class="card" aria-labelledby="members-title">
      <h2 id="members-title">Members</h2>
      <table class="stacks dense members">
        <thead><tr><th>Name</th><th>Role</th><th>Version</th><th class="number">Lag</th><th class="number">Latency</th><th>Space</th><th class="number">Free pages</th><th><span class="unseen">Actions</span></th></tr></thead>
        <tbody>
          @for(var member : page.members())
            <tr>
              <th scope="row"><bdi>${member.name()}</bdi> <span class="sub data muted">${member.endpoint()}</span></th>
              <td data-label="Role"><span class="badge ${Formats.token(member.state())}">${Formats.words(member.state())}</span></td>
              @if(member.state() == MemberState.RESTRICTED)
                <td colspan="6" class="wide muted">It answers in ${Formats.decimal(member.latencyMillis())} ms. Only a user with the role root is told more.</td>
              @elseif(member.answers())
                <td data-label="Version">${KeyText.visible(member.version())}</td>
                <td data-label="Lag" class="number">${Formats.number(member.lagEntries())}</td>
                <td data-label="Latency" class="number">${Formats.decimal(member.latencyMillis())} ms</td>
                <td data-label="Space">@template.part.space(size = member.sizeBytes(), quota = member.quotaBytes())</td>
                <td data-label="Free pages" class="number">${Formats.bytes((double) (member.sizeBytes() - member.inUseBytes()))}</td>
                <td class="actions">
                  @if(frame.mayChange())
                    @if(member.state() == MemberState.FOLLOWER)
                      <a href="${frame.action("move-leader").with("member", member.id()).href()}">Make leader…</a>
                    @endif
                    <a href="${frame.action("defragment").with("member", member.id()).href()}">Defragment…</a>
                  @endif
                </td>
              @else
                <td colspan="6" class="wide muted">${member.failure().map(failure -> Formats.sentence(failure.message()) + " " + Formats.sentence(failure.hint())).orElse("Add it to the endpoints to see it here.")}</td>
              @endif
            </tr>
          @else
            <tr><td colspan="8" class="wide muted">Asking the members…</td></tr>
          @endfor
        </tbody>
      </table>
    </section>
    <div class="heading">
      <h2>Measurements</h2>
      <nav class="segments" aria-label="Length of the charts">
        @for(String window : ClusterPage.WINDOWS)
          <a href="${frame.to("").with("window", window).href()}" aria-current="${window.equals(frame.parameter("window").isEmpty() ? "1h" : frame.parameter("window")) ? "true" : null}">${window}</a>
        @endfor
      </nav>
    </div>
    <div class="charts">
      @for(var chart : page.charts())
        @template.part.chart(chart = chart, reading = page.reading(chart))
      @endfor
    </div>
    <%-- A refresh changes the default of the field, so a typed revision stays. --%>
    @if(frame.mayChange() && summary.answering() > 0)
      <form class="card padded row" action="${frame.action("compact").path()}">
        <label for="compact-at">Forget the history before revision</label>
        <input id="compact-at" class="short" name="revision" inputmode="numeric" value="${page.suggestedCompaction()}" required>
        <button>Compact…</button>
        <button formaction="${frame.action("free-space").path()}">Compact and defragment…</button>
      </form>
    @endif
  </div>
`)
