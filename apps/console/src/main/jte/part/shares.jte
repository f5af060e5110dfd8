@import gg.jte.Content
@param String title
@param String unit
@param Content rows
<section class="card" aria-label="${title}">
  <table class="shares">
    <thead><tr><th class="grow">${title}</th><th class="number">${unit}</th></tr></thead>
    <tbody>${rows}</tbody>
  </table>
</section>
