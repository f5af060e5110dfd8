@import io.lodestone.api.KeyText
@import io.lodestone.console.keys.FormattedValue.Format
@import io.lodestone.console.page.KeyPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@import io.lodestone.console.web.Frame
@param Frame frame
@param KeyPage page
@template.part.layout(frame = frame, title = Formats.shortened(KeyText.of(page.key()), 60), section = "keys", content = @`
  <div class="title-row">
    <div>
      @template.part.keyHeading(frame = frame, key = page.key())
      <p class="muted">${page.revision().map(revision -> "As of revision " + Formats.number(revision) + (page.presentRevision().isEmpty() ? "." : !page.differsFromPresent() ? ". It has not changed since." : page.presentRevision().get() == 0 ? ". It has since been deleted." : ". It has changed since.")).orElse(page.kubernetes() ? "Kubernetes owns this key. Use kubectl to change it." : "")}</p>
    </div>
    <p class="row">
      <a class="button" href="${frame.to("history").with("key", page.key()).href()}">History</a>
      @if(page.revision().isPresent() && (page.differsFromPresent() || page.kubernetes()))
        <a class="button" href="${frame.to("compare").with("key", page.key()).with("from", page.revision().get()).href()}">Compare with now</a>
        @if(frame.mayChange() && page.stored().isPresent())
          <a class="button primary" href="${(frame.asksForDeletion() ? frame.restoring(page.kubernetes() ? "restore-objects" : "restore-prefix") : page.kubernetes() ? frame.action("restore-objects").with("at", page.revision().get()) : frame.action("restore-key").with("version", page.revision().get()).with("revision", page.presentRevision().get())).with("key", page.key()).href()}">Bring this back…</a>
        @endif
      @elseif(page.revision().isEmpty() && frame.mayChange() && !page.kubernetes())
        @if(page.stored().isPresent())
          <a class="button" href="${frame.action("delete-key").with("key", page.key()).with("revision", page.stored().get().modRevision()).href()}">Delete…</a>
        @endif
        <a class="button primary" href="${frame.to("edit").with("key", page.key()).href()}">${page.stored().isPresent() ? "Edit" : "Create"}</a>
      @endif
    </p>
  </div>
  @template.part.moment(frame = frame)
  @if(page.stored().isEmpty())
    <div class="card empty"><h2>This key ${page.revision().isPresent() ? "did not exist at that point" : "does not exist"}</h2><p>Open its history to see whether it ever existed, and to bring back any version.</p></div>
  @else
    !{var stored = page.stored().get();}
    !{var value = stored.value();}
    <dl class="card facts">
      @if(value.object().isPresent())
        <div class="double"><dt>Object</dt><dd class="data"><bdi>${Formats.shortened(value.object().get(), 160)}</bdi></dd></div>
      @endif
      <div class="double"><dt>Last modified</dt><dd>revision ${Formats.number(stored.modRevision())} <span id="changed-at" class="muted" data-details="${frame.hasRepository() && frame.parameter("details").isEmpty() ? frame.here().without("reveal").with("details", "true").href() : null}">${stored.changedAt().map(at -> "at " + Formats.shortTime(at, frame.now())).orElse("")}${stored.capturedLate() ? " or earlier" : ""}</span></dd></div>
      <div><dt>Created</dt><dd>revision ${Formats.number(stored.createRevision())}</dd></div>
      <div><dt>Version</dt><dd>${Formats.number(stored.version())}</dd></div>
      <div><dt>Size</dt><dd>${Formats.bytes((double) stored.sizeBytes())}</dd></div>
      <div><dt>Lease</dt><dd class="${stored.lease().isPresent() ? "data" : ""}">${stored.lease().orElse("none")}</dd></div>
    </dl>
    @if(value.problem().isPresent())
      @template.part.failure(failure = value.problem().get())
    @endif
    <section class="card" aria-label="Value">
      <div class="bar-top">
        <nav class="segments" aria-label="Format">
          @for(Format format : value.formats())
            <a href="${frame.here().with("format", Formats.token(format)).href()}" aria-current="${format == value.format() ? "true" : null}">${format == Format.TEXT ? "Text" : format == Format.HEX ? "Hex" : format.name()}</a>
          @endfor
        </nav>
        @if(!value.masked())
          <a href="${new Link(frame.to("value").path(), frame.here().parameters()).href()}" download>Download</a>
        @elseif(frame.mayChange())
          <a class="button" href="${frame.here().with("reveal", "true").href()}">Reveal the Secret</a>
        @else
          <span class="muted">Only operators can reveal a Secret</span>
        @endif
      </div>
      @if(stored.sizeBytes() == 0)
        <p class="empty">The value is empty.</p>
      @else
        <div class="code value ${Formats.token(value.format())}" tabindex="${value.format() == Format.HEX ? "0" : null}">
          @for(String line : value.lines())
            !{int name = value.fieldNameLength(line);}
            <div>@if(name > 0)<i>${line.substring(0, name)}</i>@endif${line.substring(name)}</div>
          @endfor
        </div>
      @endif
      @if(value.truncated())
        <p class="foot muted">The value is truncated. Download it to get all of it.</p>
      @endif
    </section>
  @endif
`)
