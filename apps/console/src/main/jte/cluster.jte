@import io.lodestone.api.KeyText
@import io.lodestone.console.monitor.Concern
@import io.lodestone.console.monitor.MemberHealth.MemberState
@import io.lodestone.console.page.ClusterPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.Optional
@param Frame frame
@param ClusterPage page
!{var summary = page.summary();}
@template.part.layout(frame = frame, title = "Overview", section = "overview", content = @`
  <div id="overview" data-live>
    <div class="heading">
      <h1>${summary.name()}</h1>
      @if(page.id().isPresent())
        <p class="muted">ID <span class="data">${page.id().get()}</span> · revision ${Formats.number(summary.revision())}</p>
      @endif
    </div>
    <section class="card readiness" aria-labelledby="restore-title">
      <div class="title-row">
        @template.part.readiness(readiness = page.restore())
        <p class="row">
          <a class="button" href="${frame.to("backups").href()}">${frame.hasRepository() ? "View backups" : "Set up a backup"}</a>
          @if(page.restore().newest().isPresent())
            <a class="button primary" href="${frame.to("restore").href()}">Plan a restore</a>
          @endif
        </p>
      </div>
      <ul class="findings">
        @if(page.backupFailure().isPresent())
          <li>${Formats.sentence(page.backupFailure().get().message())} ${Formats.sentence(page.backupFailure().get().hint())}</li>
        @endif
        @for(var concern : page.backupConcerns())
          <li class="named">@template.part.verdict(verdict = Optional.of(concern.verdict()))<p>${Formats.sentence(concern.text())}@if(concern.hint().isPresent() && concern.kind() != Concern.Kind.NOT_PROVED) ${Formats.sentence(concern.hint().get())}@endif@if(concern.kind() == Concern.Kind.NOT_PROVED && frame.mayChange()) <a href="${frame.action("drill").href()}">Run a drill…</a>@endif</p></li>
        @endfor
      </ul>
      @if(page.restore().newest().isPresent())
        <dl class="facts">
          <div><dt>Data at risk</dt><dd>${summary.recoveryPointSeconds().map(seconds -> Formats.loss(seconds) + (seconds > 0 ? " of writes" : "")).orElse("unknown")}</dd></div>
          <div><dt>Newest restore point</dt><dd>@template.part.time(frame = frame, at = page.restore().newest().get())</dd></div>
          <div><dt>Oldest restore point</dt><dd>@template.part.time(frame = frame, at = page.restore().oldest().get())</dd></div>
          <div><dt>Restore tested up to</dt><dd>@if(summary.provedUpTo().isPresent())@template.part.time(frame = frame, at = summary.provedUpTo().get())@else not tested yet @endif</dd></div>
        </dl>
      @endif
    </section>
    <ul class="concerns">
      @for(var concern : page.otherConcerns())
        <li class="notice ${Formats.token(concern.verdict())}">
          <b>${Formats.sentence(concern.text())}</b>
          @if(concern.kind() == Concern.Kind.ALARM && frame.mayChange())
            @for(String alarm : summary.alarms())
              @if(alarm.equals("NOSPACE"))
                <a href="${frame.action("free-space").href()}">Free space…</a>
              @endif
              @if(!summary.isFence(alarm))
                <a href="${frame.action("disarm").with("alarm", alarm).href()}">Disarm ${alarm}…</a>
              @endif
            @endfor
          @elseif(!concern.kind().page().isEmpty())
            <a href="${frame.to(concern.kind().page()).href()}">See ${concern.kind().page()}</a>
          @endif
        </li>
      @endfor
    </ul>
    <div>
      @if(!page.deletions().items().isEmpty() || page.deletions().failure().isPresent())
        <section class="card" aria-labelledby="deletions-title">
          <h2 id="deletions-title">Recent deletions</h2>
          <ul class="deletions">@template.part.deletionRows(frame = frame, list = page.deletions())</ul>
        </section>
      @endif
    </div>
    <section class="card" aria-labelledby="members-title">
      <h2 id="members-title">Members</h2>
      <table class="stacks dense members">
        <thead><tr><th>Name</th><th>Role</th><th>Version</th><th class="number">Raft lag</th><th class="number">Latency</th><th>Database</th><th class="number">Reclaimable</th><th><span class="unseen">Actions</span></th></tr></thead>
        <tbody>
          @for(var member : page.members())
            <tr>
              <th scope="row"><bdi>${member.name()}</bdi> <span class="sub data muted">${member.endpoint()}</span></th>
              <td data-label="Role"><span class="badge ${Formats.token(member.state())}">${member.state() == MemberState.NOT_ASKED ? "not polled" : Formats.words(member.state())}</span></td>
              @if(member.state() == MemberState.RESTRICTED)
                <td colspan="6" class="wide muted">Responds in ${Formats.decimal(member.latencyMillis())} ms. The details require an etcd user with the root role.</td>
              @elseif(member.answers())
                <td data-label="Version">${KeyText.visible(member.version())}</td>
                <td data-label="Raft lag" class="number">${Formats.number(member.lagEntries())} ${member.lagEntries() == 1 ? "entry" : "entries"}</td>
                <td data-label="Latency" class="number">${Formats.decimal(member.latencyMillis())} ms</td>
                <td data-label="Database">@template.part.space(size = member.sizeBytes(), quota = member.quotaBytes())</td>
                <td data-label="Reclaimable" class="number">${Formats.bytes((double) (member.sizeBytes() - member.inUseBytes()))}</td>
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
            <tr><td colspan="8" class="wide muted">Contacting the members…</td></tr>
          @endfor
        </tbody>
      </table>
    </section>
    <div class="heading">
      <h2>Metrics <span class="muted">· times in UTC</span></h2>
      <nav class="segments" aria-label="Time range">
        @for(String window : ClusterPage.WINDOWS)
          <a href="${frame.to("").with("window", window).href()}" aria-current="${window.equals(frame.parameter("window").isEmpty() ? "1h" : frame.parameter("window")) ? "true" : null}">${window}</a>
        @endfor
      </nav>
    </div>
    <div class="charts">
      @for(var chart : page.charts())
        @template.part.chart(chart = chart, reading = page.reading(chart))
      @endfor
      <%-- A refresh changes the default of the field, so a typed revision stays. --%>
      @if(frame.mayChange() && summary.answering() > 0)
        <form class="card chart stack" action="${frame.action("compact").path()}">
          <h2>Maintenance</h2>
          <div class="field"><label class="muted" for="compact-at">Discard history before revision</label><input id="compact-at" name="revision" inputmode="numeric" value="${page.suggestedCompaction()}" required></div>
          <p class="row"><button>Compact…</button> <button formaction="${frame.action("free-space").path()}">Free space…</button></p>
        </form>
      @endif
    </div>
  </div>
`)
