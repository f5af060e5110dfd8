@import io.lodestone.console.page.BackupsPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import io.lodestone.repository.verdict.BackupVerdict
@import io.lodestone.console.text.RemedyCommands
@param Frame frame
@param BackupsPage page
@template.part.layout(frame = frame, title = "Backups", section = "backups", content = @`
  <div class="heading">
    <h1>Backups</h1>
    @if(page.backup().isPresent())
      <p class="row">
        @if(frame.mayChange())
          <a class="button" href="${frame.action("verify").href()}">Verify…</a>
          <a class="button" href="${frame.action("drill").href()}">Run a drill…</a>
        @endif
        <a class="button primary" href="${frame.to("restore").href()}">Plan a restore</a>
      </p>
    @endif
  </div>
  @if(page.backup().isPresent())
    !{var verdict = page.backup().get().backupVerdict();}
    <section id="verdict" class="card padded" aria-labelledby="restore-title">@template.part.readiness(readiness = page.backup().get().readiness())</section>
    @for(var finding : verdict.findings())
      <p class="notice ${finding.kind().isProblem() ? "problem" : "warning"}"><b>${Formats.sentence(finding.text())}</b> <span>${Formats.sentence(RemedyCommands.hint(finding))}</span></p>
    @endfor
  @endif
  @if(page.repository().isEmpty())
    <div class="card empty">
      <h2>This cluster has no backup</h2>
      <p>With a backup, the console can show any key at any point in time and bring back what was lost. Start one, and point the console at it:</p>
      @template.part.command(text = "lodestone backup run --endpoints HOST:2379 --repository file:/backups\nlodestone console --endpoints HOST:2379 --repository file:/backups")
    </div>
  @elseif(page.backup().filter(known -> !known.restorable().isEmpty()).isEmpty())
    <div class="card empty">
      <h2>${page.backup().filter(known -> !known.backupVerdict().damage().isEmpty()).isPresent() ? "Nothing in this lineage can be restored" : "The repository has no backup of this cluster yet"}</h2>
      <p>Start <code>lodestone backup agent</code> with the same settings. If the cluster was lost or replaced, its backup is one of the lineages below.</p>
    </div>
  @else
    !{var backup = page.backup().get();}
    @template.part.timeline(backup = backup)
    <dl class="card facts">
      <div><dt>Stored</dt><dd>${Formats.bytes((double) backup.storedBytes())} <span class="muted">in ${Formats.count(backup.objects(), "object")}</span></dd></div>
      <div><dt>Last drill</dt><dd>@if(backup.proof().isPresent())@template.part.time(frame = frame, at = backup.proof().get().provedAt()) <span class="muted">at revision ${Formats.number(backup.proof().get().revision())}${backup.backupVerdict().proved().map(passed -> ", " + passed.drillKind()).orElse("")}</span>@else never @endif</dd></div>
      <div><dt>Last matched a snapshot</dt><dd>@if(backup.backupVerdict().matchedSnapshot().isPresent())@template.part.time(frame = frame, at = backup.backupVerdict().matchedSnapshot().get().at()) <span class="muted">at revision ${Formats.number(backup.backupVerdict().matchedSnapshot().get().revision())}</span>@else not compared yet @endif</dd></div>
      <div><dt>Written by</dt><dd><bdi>${backup.writer().orElse("no agent")}</bdi></dd></div>
      <div class="full"><dt>Repository</dt><dd class="data">${page.repository().get()}</dd></div>
    </dl>
    @for(var gap : backup.gaps())
      <p class="notice warning"><b>Revisions ${Formats.number(gap.firstRevision())} to ${Formats.number(gap.lastRevision())} cannot be restored.</b> <span>The cluster compacted them before an agent could read them, between ${Formats.time(gap.from())} and ${Formats.time(gap.to())}.</span></p>
    @endfor
    <div class="columns">
      <section class="card" aria-labelledby="bases-title">
        <h2 id="bases-title">Bases <span class="muted">· full snapshots</span></h2>
        <table class="bases">
          <thead><tr><th>Taken</th><th class="number">Revision</th><th class="number">Size</th></tr></thead>
          <tbody>
            @for(int i = backup.bases().size() - 1; i >= 0; i--)
              !{var base = backup.bases().get(i);}
              <tr><th scope="row"><a href="${frame.to("keys").with("at", base.revision()).href()}">${Formats.time(base.capturedAt())}</a> @if(base.expiresNext())<span class="badge warning">expires next</span>@endif</th><td class="number">${Formats.number(base.revision())}</td><td class="number">${Formats.bytes((double) base.storedBytes())}</td></tr>
            @endfor
          </tbody>
        </table>
      </section>
      <div>
        <section class="card" aria-labelledby="retention-title">
          <h2 id="retention-title">Retention</h2>
          <div class="padded stack">
            @if(backup.retention().isPresent())
              !{var retention = backup.retention().get();}
              <p>Keeps <b>${retention.keep().isEmpty() ? "the newest base" : retention.keep()}</b>.</p>
              <p>${retention.keepsAllPoints() ? "The next expiry removes no restore points." : "The next expiry deletes " + Formats.count(retention.objects(), "object") + " (" + Formats.bytes((double) retention.bytes()) + ")."}</p>
            @elseif(backup.backupVerdict().has(BackupVerdict.Kind.NEWEST_DAMAGED))
              <p>Nothing expires while the newest point is damaged.</p>
            @else
              <p>Everything is kept. To delete old restore points, add <code>keep</code> and an <code>expire</code> schedule to the agent's settings.</p>
            @endif
          </div>
        </section>
        <section class="card" aria-labelledby="marks-title">
          <h2 id="marks-title">Marks</h2>
          <div class="padded stack">
            @for(var mark : backup.marks())
              <p class="ends"><span><a href="${frame.to("keys").with("at", mark.revision()).href()}">Revision ${Formats.number(mark.revision())}</a> <span class="muted">marked @template.part.time(frame = frame, at = mark.markedAt())</span></span>@if(frame.mayChange())<a href="${frame.action("unmark").with("at", mark.revision()).href()}">Unmark…</a>@endif</p>
            @else
              <p>Mark a point in time to keep it regardless of retention, for example before an upgrade.</p>
            @endfor
            @if(frame.mayChange())
              <form class="row search" action="${frame.action("mark").path()}">
                @template.part.hidden(values = frame.action("mark").parameters())
                <input name="at" aria-label="Time or revision to mark" placeholder="Time or revision" required autocomplete="off">
                <button>Mark…</button>
              </form>
            @endif
          </div>
        </section>
      </div>
    </div>
  @endif
  @if(page.lineages().size() > (page.backup().isPresent() ? 1 : 0))
    <section class="card" aria-labelledby="lineages-title">
      <h2 id="lineages-title">Lineages in this repository</h2>
      <ul class="tree">
        @for(var lineage : page.lineages())
          <li><a href="${frame.to("backups").with("lineage", lineage).href()}"><span class="data">${page.contents().getOrDefault(lineage, lineage.toString())}</span>@if(page.backup().filter(shown -> shown.lineage().equals(lineage)).isPresent())<span class="badge accent">shown</span>@endif</a></li>
        @endfor
      </ul>
    </section>
  @endif
`)
