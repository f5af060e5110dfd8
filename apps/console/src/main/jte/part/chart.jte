@import io.lodestone.console.page.Chart
@param Chart chart
@param String reading
<figure class="card chart">
  <figcaption><span class="muted">${chart.title()}</span> <b class="reading" data-latest="${reading}">${reading}</b></figcaption>
  @if(chart.samples().isEmpty())
    <p class="blank muted">No data yet</p>
  @else
    <div class="plot">
      <p class="axis values muted" aria-hidden="true">@for(String label : chart.valueAxis())<span>${label}</span>@endfor</p>
      <svg viewBox="0 0 600 100" preserveAspectRatio="none" role="img" aria-label="The last ${chart.length()}, with a peak of ${chart.format(chart.highest())}" data-readouts="${chart.readouts()}">
        <path class="grid" d="M0,0H600M0,50H600"/><path class="baseline" d="M0,100H600M0,100v5M300,100v5M600,100v5"/><path class="area" d="${chart.area()}"/><path class="line" d="${chart.line()}"/><path class="cursor" d=""/>
      </svg>
      <p class="axis times muted" aria-hidden="true">@for(String label : chart.timeAxis())<span>${label}</span>@endfor</p>
    </div>
  @endif
</figure>
