@import io.lodestone.api.KeyText
@import io.lodestone.console.action.Job
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@param Frame frame
@param Job page
@template.part.layout(frame = frame, title = page.title(), section = "activity", content = @`
  <div class="narrow">
    <h1>${page.title()}</h1>
    <p class="lead muted">${page.cluster()} · <bdi class="data">${Formats.shortened(page.subject(), 160)}</bdi> · <bdi>${KeyText.visible(page.user())}</bdi> · ${Formats.time(page.startedAt())}</p>
    <div id="job" role="status" data-live="${page.state() == Job.State.RUNNING ? "fast" : null}">
      @if(page.failure().isPresent())
        @template.part.failure(failure = page.failure().get())
      @elseif(page.state() == Job.State.INCOMPLETE)
        <p class="notice warning"><b>${page.bringsBack() ? "Not everything is back." : "Incomplete."}</b> <span>${page.text()}</span></p>
      @elseif(page.state() == Job.State.DONE)
        <p class="notice fine"><b>Done.</b> <span>${page.text()}</span></p>
      @else
        <p class="notice running"><b>Running…</b> <span>${page.text().isEmpty() ? "You can leave this page." : page.text()}</span></p>
      @endif
      @if(!page.missing().isEmpty())
        <section class="card" aria-labelledby="missing-title">
          <h2 id="missing-title">${page.bringsBack() ? "What is not back" : "What is left"}</h2>
          <div class="padded"><ul class="effects">
            @for(String line : page.missing())
              <li><bdi>${line}</bdi></li>
            @endfor
          </ul></div>
        </section>
      @endif
      <p class="row"><a class="button primary" href="${page.resultPage().href()}">Continue</a> <a class="button" href="/activity">Activity</a></p>
      @for(String step : page.next())
        <p class="notice warning next"><b>Next:</b> <bdi>${step}</bdi></p>
      @endfor
    </div>
  </div>
`)
