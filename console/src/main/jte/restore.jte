@import com.google.protobuf.ByteString
@import io.lodestone.console.page.RestorePage
@import io.lodestone.console.page.RestorePage.Target
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.List
@param Frame frame
@param RestorePage page
@template.part.layout(frame = frame, title = "Restore", section = "restore", slider = "here", content = @`
  <div class="heading"><h1>Restore</h1></div>
  <section class="card" aria-labelledby="step-1">
    <h2 id="step-1"><span class="step">1</span> To which moment?</h2>
    <div class="padded stack">
      <p><b>Revision ${Formats.number(page.revision())}</b>${page.laterRevisions() <= 0 ? ", the newest in the backup." : ", without the " + Formats.count(page.laterRevisions(), "revision") + " after it."} Choose another with the slider, and <a href="${frame.to("keys").with("at", page.revision()).href()}">look at its keys</a> or at <a href="${frame.to("changes").with("at", page.revision()).href()}">what has changed since</a>.</p>
      <p class="muted">It takes the base of ${Formats.time(page.baseAt())} and the changes after it: ${Formats.count(page.objects(), "object")} with ${Formats.bytes((double) page.bytes())}${page.estimatedSeconds().isPresent() ? ", about " + Formats.seconds(Math.max(1, page.estimatedSeconds().getAsDouble())) + " by the last drill" : ""}.</p>
    </div>
  </section>
  <section class="card" aria-labelledby="step-2">
    <h2 id="step-2"><span class="step">2</span> Where to?</h2>
    <div class="padded choices">
      @for(var choice : List.of(List.of("keys", "Keys, into this cluster", "Some were deleted or changed by mistake."), List.of("etcd", "A new etcd cluster", "The cluster is lost. Writes each member's data directory."), List.of("store", "A Lodestone store", "To look at the data, or to serve them."), List.of("snapshot", "A snapshot file", "For etcdutl, or to hand it on.")))
        <a href="${frame.then("restore").with("target", choice.get(0)).href()}" aria-current="${Formats.token(page.target()).equals(choice.get(0)) ? "true" : null}"><b>${choice.get(1)}</b> <span class="muted">${choice.get(2)}</span></a>
      @endfor
    </div>
  </section>
  <section class="card" aria-labelledby="step-3">
    <h2 id="step-3"><span class="step">3</span> ${page.target() == Target.KEYS ? "Which keys?" : "Run this where the data shall be"}</h2>
    <div class="padded stack">
      @if(page.target() != Target.KEYS)
        <form id="command-form" class="stack" action="${frame.to("restore").path()}">
          @template.part.hidden(values = frame.to("restore").with("at", page.revision()).with("target", Formats.token(page.target())).parameters())
          @if(page.target() == Target.ETCD)
            <label class="field">Members and their peer URLs <input class="data" name="initialCluster" value="${page.initialCluster()}" required spellcheck="false"></label>
          @endif
          <label class="field">${page.target() == Target.SNAPSHOT ? "File" : "Empty directory"} <input class="data" name="path" value="${page.path()}" required spellcheck="false"></label>
          <p class="row"><label><input type="checkbox" name="bumpRevision" value="true" checked="${page.bumpRevision()}"> Bump the revision (needed if clients keep running)</label> <button data-without-script>Update the command</button></p>
        </form>
        @template.part.command(text = page.command().get())
        <p class="muted">${page.target() == Target.ETCD ? "Then stop the old members, give each new one the directory with its name, and start them." : page.target() == Target.STORE ? "Then serve it with lodestone store --data-dir." : "etcdutl snapshot restore reads that file."}${page.command().get().matches("(?s).*--repository '?(s3|minio)://.*") ? " Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the bucket first." : ""}</p>
      @elseif(frame.mayChange())
        @template.part.prefixForm(target = frame.action("restore-prefix").with("at", page.revision()), prefix = ByteString.EMPTY, button = "Show what would change…")
        <p class="muted">Without a prefix, all keys. Only missing keys are created, unless you ask for more in the next step.</p>
      @else
        <p>Only an operator can bring keys back.</p>
      @endif
    </div>
  </section>
`)
