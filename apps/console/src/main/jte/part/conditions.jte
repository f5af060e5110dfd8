@import io.lodestone.console.action.Condition
@import io.lodestone.console.text.Formats
@import java.util.List
@param List<Condition> conditions
<ul class="conditions">
  @for(Condition condition : conditions)
    <li><span class="check ${condition.met() ? "met" : "unmet"}" role="img" aria-label="${condition.met() ? "met" : "not met"}"></span><span>@if(!condition.met())<b>Not met:</b> @endif${condition.text()}@if(!condition.met())<span class="muted hint">${Formats.sentence(condition.hint())}</span>@endif</span></li>
  @endfor
</ul>
