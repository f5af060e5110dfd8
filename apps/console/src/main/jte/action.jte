@import io.lodestone.api.KeyText
@import io.lodestone.console.page.ActionPage
@import io.lodestone.console.request.Parameters
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@import io.lodestone.console.web.Frame
@param Frame frame
@param ActionPage page
@template.part.layout(frame = frame, title = page.title(), section = "", content = @`
  <div class="narrow">
    <h1>${page.title()}</h1>
    <p class="lead data muted"><bdi>${Formats.shortened(page.subject(), 160)}</bdi></p>
    <section class="card" aria-labelledby="effects-title">
      <h2 id="effects-title">What this will do</h2>
      <div class="padded stack">
        <ul class="effects">
          @for(String effect : page.plan().effects())
            <li>${effect}</li>
          @endfor
        </ul>
        @for(String note : page.plan().notes())
          <p class="notice">${note}</p>
        @endfor
        @for(var needed : page.plan().prerequisites())
          <p class="notice warning"><b>This needs <bdi>${needed.name()}</bdi>, which is gone too.</b> <a href="${needed.preview().href()}">Bring that back first…</a></p>
        @endfor
        @if(!page.options().isEmpty())
          <form class="row" action="${frame.here().path()}" autocomplete="off" data-submits>
            @template.part.hidden(values = new Link("", page.parameters()).without("overwrite").without("deleteExtra").parameters())
            @for(var option : page.options())
              <label><input id="option-${option.getKey()}" type="checkbox" name="${option.getKey()}" value="true" checked="${new Parameters(page.parameters()).flag(option.getKey())}"> ${option.getValue()}</label>
            @endfor
            <noscript><button>Update the plan</button></noscript>
          </form>
        @endif
        @if(!page.conditions().isEmpty())
          @template.part.conditions(conditions = page.conditions())
        @endif
        @for(var harm : page.plan().harms())
          <p class="notice problem"><b>${Formats.sentence(KeyText.visible(harm.description()))}</b> <span>${Formats.sentence(KeyText.visible(harm.alternative()))}</span></p>
        @endfor
        <form class="row" method="post" action="${frame.here().path()}" autocomplete="off">
          @template.part.hidden(values = new Link("", page.parameters()).without("clusterId").without("form").parameters())
          @template.part.hidden(values = frame.submissionFields())
          @if(!page.plan().harms().isEmpty())
            <label><input type="checkbox" name="accept" value="${page.plan().harmLabels()}" required> I accept this</label>
          @endif
          <button class="primary ${page.destroys() ? "danger" : ""}" disabled="${!page.allowed()}">${page.title().startsWith("Bring back") ? "Bring back" : page.title()}</button>
          <a class="button" href="${frame.to("").href()}" data-back>Cancel</a>
        </form>
      </div>
    </section>
    @if(page.plan().diff().isPresent())
      <section class="card" aria-labelledby="diff-title"><h2 id="diff-title">Changes to the value</h2>@template.part.diff(diff = page.plan().diff().get())</section>
    @endif
    @if(!page.plan().items().isEmpty())
      <section class="card" aria-labelledby="items-title">
        <h2 id="items-title">Affected items</h2>
        <ul class="tree changes">
          @for(var item : page.plan().items())
            <li><div><span class="badge ${item.result().equals("set back") ? "changed" : item.result()}">${item.result()}</span> <span><bdi class="data">${item.name()}</bdi>@if(!item.note().isEmpty())<span class="hint muted">${item.note()}</span>@endif</span></div></li>
          @endfor
        </ul>
        @if(page.plan().moreItems() > 0)
          <p class="foot muted">Showing the first ${page.plan().items().size()} of ${Formats.number(page.plan().items().size() + page.plan().moreItems())}.</p>
        @endif
      </section>
    @endif
    @if(page.plan().command().isPresent())
      <h2>Equivalent command</h2>
      @template.part.command(text = page.plan().command().get())
    @endif
  </div>
`)
