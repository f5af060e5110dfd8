@import io.lodestone.console.page.BackupsPage
@import io.lodestone.console.page.Timeline
@import io.lodestone.console.text.Formats
@import java.util.List
@param BackupsPage.Backup backup
!{Timeline axis = backup.timeline();}
<figure class="card padded timeline">
  <svg width="100%" height="64" role="img" aria-label="Restorable from ${Formats.time(axis.from())} to ${Formats.time(axis.to())}, with ${Formats.count(backup.bases().size(), "base")}, ${Formats.count(backup.marks().size(), "mark")} and ${Formats.count(backup.gaps().size(), "gap")}">
    @for(var span : backup.restorable())
      <rect class="restorable" x="${axis.x(span.from())}" y="24" width="${axis.width(span)}" height="16" rx="3"><title>Revisions ${Formats.number(span.firstRevision())} to ${Formats.number(span.lastRevision())}</title></rect>
    @endfor
    @for(var span : backup.expired())
      <rect class="expired" x="${axis.x(span.from())}" y="30" width="${axis.width(span)}" height="4"><title>Expired</title></rect>
    @endfor
    @for(var span : backup.gaps())
      <rect class="gap" x="${axis.x(span.from())}" y="24" width="${axis.width(span)}" height="16"><title>Gap: revisions ${Formats.number(span.firstRevision())} to ${Formats.number(span.lastRevision())}</title></rect>
    @endfor
    @for(var base : backup.bases())
      <svg x="${axis.x(base.capturedAt())}"><path class="base ${base.expiresNext() ? "expiring" : ""}" d="M-1,12h2v28h-2zM-4,8h8v8h-8z"><title>Base at ${Formats.time(base.capturedAt())}</title></path></svg>
    @endfor
    @for(var mark : backup.marks())
      <svg x="${axis.x(axis.timeOf(mark.revision()))}"><path class="mark" d="M0,43l6,10h-12z"><title>Mark at revision ${Formats.number(mark.revision())}</title></path></svg>
    @endfor
    @if(backup.proof().isPresent())
      <circle class="proof" cx="${axis.x(axis.timeOf(backup.proof().get().revision()))}" cy="32" r="6"><title>Drill passed at revision ${Formats.number(backup.proof().get().revision())}</title></circle>
    @endif
  </svg>
  <p class="ends muted"><span>${Formats.time(axis.from())}</span><span>${Formats.time(axis.to())}</span></p>
  <figcaption class="legend muted">
    @for(String kind : List.of("restorable", "gap", "expired", "base", "mark", "proof"))
      <span class="${kind}">${kind.equals("proof") ? "last drill" : kind}</span>
    @endfor
  </figcaption>
</figure>
