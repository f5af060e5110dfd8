@import io.lodestone.api.KeyText
@import io.lodestone.console.page.UsagePage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param UsagePage page
@template.part.layout(frame = frame, title = "Usage", section = "usage", content = @`
  <div class="heading"><h1>Usage</h1></div>
  <form class="row search" action="${frame.to("usage").path()}">
    <input id="prefix" class="data" name="prefix" aria-label="Key prefix" placeholder="Key prefix, or empty for all keys" autocomplete="off" autocapitalize="off" spellcheck="false" value="${KeyText.of(page.prefix())}">
    <button name="measure" value="size">Measure sizes</button>
    <button name="measure" value="writes">Count writes</button>
  </form>
  @if(page.database().isPresent())
    !{var database = page.database().get();}
    <section class="card" aria-labelledby="database-title">
      <h2 id="database-title">Database of the fullest member</h2>
      <dl class="facts">
        <div><dt>File size</dt><dd>@template.part.space(size = database.sizeBytes(), quota = database.quotaBytes())</dd></div>
        @if(page.currentBytes().isPresent())
          <div><dt>Current keys and values</dt><dd>${Formats.bytes((double) page.currentBytes().get())}</dd></div>
          <div><dt>History and overhead</dt><dd>${Formats.bytes((double) Math.max(0, database.inUseBytes() - page.currentBytes().get()))}</dd></div>
        @else
          <div><dt>Keys, values and their history</dt><dd>${Formats.bytes((double) database.inUseBytes())}</dd></div>
        @endif
        <div><dt>Reclaimable</dt><dd>${Formats.bytes((double) Math.max(0, database.sizeBytes() - database.inUseBytes()))}</dd></div>
      </dl>
      <p class="foot muted">History means old versions and deleted keys. Compaction frees its pages, and defragmentation then shrinks the file.@if(frame.mayChange()) <a href="${frame.action("free-space").href()}">Free space…</a>@endif</p>
    </section>
  @endif
  @if(page.size().isPresent())
    !{var size = page.size().get();}
    <p class="notice ${size.complete() ? "" : "warning"}">${Formats.count(size.keys(), "key")} totaling ${Formats.bytes((double) size.bytes())} at revision ${Formats.number(size.revision())}.${size.complete() ? "" : " Time ran out before all keys were read. Try a longer prefix."}</p>
    <div class="columns">
      @template.part.shares(title = "Largest prefixes", unit = "Size", rows = @`
        @for(var share : size.prefixes())
          @template.part.share(link = frame.to("keys").with("prefix", share.name()), name = share.name(), share = (double) share.bytes() / size.bytes(), amount = Formats.bytes((double) share.bytes()) + ", " + Formats.count(share.keys(), "key"))
        @endfor
      `)
      @template.part.shares(title = "Largest values", unit = "Size", rows = @`
        @for(var share : size.largest())
          @template.part.share(link = frame.to("key").with("key", share.name()), name = share.name(), share = (double) share.bytes() / size.largest().get(0).bytes(), amount = Formats.bytes((double) share.bytes()))
        @endfor
      `)
    </div>
  @elseif(page.writes().isPresent())
    !{var writes = page.writes().get();}
    <p class="notice">${Formats.count(writes.writes(), "write")} in ${Formats.seconds(writes.seconds())}.</p>
    <div class="columns">
      @template.part.shares(title = "Most written prefixes", unit = "Writes", rows = @`
        @for(var count : writes.prefixes())
          @template.part.share(link = frame.to("watch").with("prefix", count.name()), name = count.name(), share = (double) count.writes() / writes.writes(), amount = Formats.number(count.writes()))
        @endfor
      `)
      @template.part.shares(title = "Most written keys", unit = "Writes", rows = @`
        @for(var count : writes.keys())
          @template.part.share(link = frame.to("key").with("key", count.name()), name = count.name(), share = (double) count.writes() / writes.keys().get(0).writes(), amount = Formats.number(count.writes()))
        @endfor
      `)
    </div>
  @else
    <div class="card empty">
      <h2>Which keys use the most space, and which are written most?</h2>
      <p>Measuring sizes reads the keys in small pages, for up to ${UsagePage.SCAN_BUDGET.toSeconds()} seconds. Counting writes watches them for ${UsagePage.WATCH_LENGTH.toSeconds()} seconds. Neither needs a backup.</p>
    </div>
  @endif
`)
