@import com.google.protobuf.ByteString
@import io.lodestone.console.page.RestorePage
@import io.lodestone.console.page.RestorePage.Target
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.List
@param Frame frame
@param RestorePage page
@template.part.layout(frame = frame, title = "Restore", section = "restore", content = @`
  <div class="heading"><h1>Restore</h1></div>
  @template.part.moment(frame = frame)
  <section class="card" aria-labelledby="step-1">
    <h2 id="step-1"><span class="step">1</span> Choose a point in time</h2>
    <div class="padded stack">
      <p><b>Revision ${Formats.number(page.revision())}</b>${page.laterRevisions() <= 0 ? (page.laterLineages().isPresent() ? ", the last of its lineage." : ", the newest in the backup.") : ", which leaves out " + Formats.count(page.laterRevisions(), "later revision") + "."} Use the slider to pick another. You can <a href="${frame.to("keys").with("at", page.revision()).href()}">browse its keys</a> or see <a href="${frame.to("changes").with("at", page.revision()).href()}">what has changed since</a>.</p>
      @if(page.damaged())
        <p class="notice problem" role="alert"><b>This point needs a part of the backup that is damaged.</b> <span>Choose one of the points that <a href="${frame.to("backups").href()}">Backups</a> lists as restorable.</span></p>
      @endif
      @if(page.laterLineages().isPresent() && page.target() != Target.KEYS)
        <p class="notice warning">${Formats.sentence(page.laterLineages().get())}</p>
      @endif
      @if(page.lag().isPresent())
        <p class="notice warning">${Formats.sentence(page.lag().get())}</p>
      @endif
      <p class="muted">The restore reads ${Formats.bytes((double) page.bytes())}: the base taken at ${Formats.shortTime(page.baseAt(), frame.now())} and the changes after it.${page.estimatedSeconds().isPresent() ? " Based on the last drill, that takes about " + Formats.seconds(Math.max(1, page.estimatedSeconds().getAsDouble())) + "." : ""}</p>
    </div>
  </section>
  <section class="card" aria-labelledby="step-2">
    <h2 id="step-2"><span class="step">2</span> Choose a target</h2>
    <div class="padded choices">
      @for(var choice : List.of(List.of("keys", page.kubernetes() ? "Objects, into this cluster" : "Keys, into this cluster", "Undo accidental deletions or changes."), List.of("recover", "The whole cluster, in place", "Stops, restores and restarts every member."), List.of("etcd", "A new etcd cluster", "Writes a data directory for each member."), List.of("store", "A Lodestone store", "Inspect the data, or serve it."), List.of("snapshot", "A snapshot file", "For etcdutl, or to share.")))
        @if(page.recoverable() || !choice.get(0).equals("recover"))
          <a href="${frame.then("restore").with("target", choice.get(0)).href()}" aria-current="${Formats.token(page.target()).equals(choice.get(0)) ? "true" : null}"><b>${choice.get(1)}</b> <span class="muted">${choice.get(2)}</span></a>
        @endif
      @endfor
    </div>
  </section>
  <section class="card" aria-labelledby="step-3">
    <h2 id="step-3"><span class="step">3</span> ${page.target() == Target.KEYS ? (page.kubernetes() ? "Choose the objects" : "Choose the keys") : page.target() == Target.RECOVER ? "Review the plan, then run it as root" : "Run this on the target machine"}</h2>
    <div class="padded stack">
      @if(page.damaged() && page.target() != Target.KEYS)
        <p>Choose another point first.</p>
      @elseif(page.recovery().isPresent())
        @template.part.recovery(frame = frame, plan = page.recovery().get(), command = page.command().get())
      @elseif(page.target() != Target.KEYS)
        <form id="command-form" class="stack" action="${frame.to("restore").path()}">
          @template.part.hidden(values = frame.to("restore").with("at", page.revision()).with("target", Formats.token(page.target())).parameters())
          @if(page.target() == Target.ETCD)
            <label class="field">Members and their peer URLs <input class="data" name="initialCluster" placeholder="NAME=PEER_URL, …" value="${page.initialCluster()}" required spellcheck="false"></label>
          @endif
          <label class="field">${page.target() == Target.SNAPSHOT ? "File" : "Empty directory"} <input class="data" name="path" value="${page.path()}" required spellcheck="false"></label>
          <p class="row"><label><input type="checkbox" name="bumpRevision" value="true" checked="${page.bumpRevision()}"> Bump the revision (needed if clients keep running)</label> <button data-without-script>Update the command</button></p>
        </form>
        @template.part.command(text = page.command().get())
        <p class="muted">${page.target() == Target.ETCD ? "Then stop the old members, copy each directory to the member it is named after, and start the members." : page.target() == Target.STORE ? "Then serve it with lodestone store --data-dir." : "Restore the file with etcdutl snapshot restore."}${page.command().get().matches("(?s).*--repository '?(s3|minio)://.*") ? " Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the bucket first." : ""}</p>
      @elseif(frame.mayChange() && page.kubernetes())
        <form class="row search" action="${frame.restoring("restore-objects").path()}">
          @template.part.hidden(values = frame.restoring("restore-objects").with("all", "true").parameters())
          <input class="data" name="objects" aria-label="Objects" placeholder="ns/shop, or deployment/web" required autocomplete="off" autocapitalize="off" spellcheck="false">
          <input class="data" name="namespace" aria-label="Namespace" placeholder="Namespace" autocomplete="off" autocapitalize="off" spellcheck="false">
          <button>Preview…</button>
        </form>
        <p class="muted">Name objects as for kubectl. A namespace or a CRD comes back with its objects. Unless you choose a point, what is gone comes back as it was before its deletion.</p>
      @elseif(frame.mayChange())
        @template.part.prefixForm(target = frame.restoring("restore-prefix"), prefix = ByteString.EMPTY, button = "Preview…")
        <p class="muted">Leave the prefix empty for all keys. Unless you choose a point, what was deleted there comes back as it was before its deletion. The next step has more options.</p>
      @else
        <p>Only an operator can bring keys back.</p>
      @endif
    </div>
  </section>
  @template.part.deletions(frame = frame, id = page.target() == Target.KEYS ? "deletions" : "mass-deletions")
`)
