@param double share
@param String tone = ""
<svg class="bar ${tone}" width="100%" height="4" aria-hidden="true"><rect width="100%" height="4" rx="2"/><rect class="fill" width="${Math.round(Math.max(2, Math.min(100, 100 * share)))}%" height="4" rx="2"/></svg>
