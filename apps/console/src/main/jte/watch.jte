@import io.lodestone.console.page.WatchPage
@import io.lodestone.console.web.Frame
@param Frame frame
@param WatchPage page
@template.part.layout(frame = frame, title = "Watch", section = "keys", content = @`
  <div class="heading"><h1>Watch</h1><p id="watch-state" class="muted" role="status">Connecting…</p></div>
  @template.part.prefixForm(target = frame.to("watch"), prefix = page.prefix(), button = "Watch")
  <div class="card">
    <div class="bar-top">@template.part.crumbs(path = page.prefix(), target = frame.to("keys"))<span id="watch-count" class="muted"></span></div>
    <ul id="watch" class="tree changes" data-events="/api/v1${frame.to("events").with("prefix", page.prefix()).href()}" data-key="${frame.to("key").path()}"></ul>
    <div class="empty"><h2>Waiting for changes</h2><p>Puts and deletes appear here as they happen, newest first.</p></div>
  </div>
`)
