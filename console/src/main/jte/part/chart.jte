@import io.lodestone.console.page.Chart
@param Chart chart
@param String reading
<figure class="card chart">
  <figcaption><span class="muted">${chart.title()}</span> <b class="reading" data-latest="${reading}">${reading}</b></figcaption>
  @if(chart.samples().isEmpty())
    <p class="blank muted">No measurements yet</p>
  @else
    <svg viewBox="0 0 600 100" preserveAspectRatio="none" role="img" aria-label="The last ${chart.length()}; at most ${chart.format(chart.highest())}" data-readouts="${chart.readouts()}">
      <path class="grid" d="M0,9H600M0,54H600M0,99H600"/><path class="area" d="${chart.area()}"/><path class="line" d="${chart.line()}"/><path class="cursor" d=""/>
    </svg>
  @endif
  <p class="ends muted"><span>last ${chart.length()}</span><span>${chart.samples().isEmpty() ? "" : "max " + chart.format(chart.highest())}</span></p>
</figure>
