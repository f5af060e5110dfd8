@import io.lodestone.console.page.Timeline
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@import io.lodestone.console.web.Frame
@param Frame frame
!{Link target = frame.here().without("from").without("version").without("reveal");}
!{var timeline = frame.timeline();}
!{var moment = frame.moment();}
@if(timeline.isPresent())
  !{Timeline axis = timeline.get();}
  !{long end = axis.to().getEpochSecond() + 1;}
  <form id="moment" class="moment ${moment.isPresent() ? "past" : ""}" action="${target.path()}" aria-label="Point in time">
    @template.part.hidden(values = target.without("at").parameters())
    <p class="when"><b>${moment.isPresent() ? "Past" : "Now"}</b> <output id="moment-label" for="moment-slider">${moment.map(known -> "revision " + Formats.number(known.revision())).orElse("Drag to go back in time")}</output><span class="legend" aria-hidden="true"><span class="deletion">deletion</span><span class="mark">mark</span></span></p>
    <div class="track">
      <svg aria-hidden="true" width="100%" height="6">
        @for(var span : axis.restorable())
          <rect class="restorable" x="${axis.x(span.from())}" width="${axis.width(span)}" height="6" rx="3"/>
        @endfor
      </svg>
      <input id="moment-slider" type="range" aria-label="Point in the backup" min="${axis.from().getEpochSecond()}" max="${end}" value="${moment.map(known -> Math.min(end - 1, known.time().orElse(axis.timeOf(known.revision())).getEpochSecond())).orElse(end)}" aria-valuetext="${moment.map(known -> known.label()).orElse("now")}">
      <div id="ticks" class="ticks" data-moments="/api/v1${frame.to("moments").href()}" data-target="${target.without("at").href()}" data-revision="${moment.filter(known -> known.time().isEmpty()).map(known -> known.revision()).orElse(0L)}"></div>
      <span class="ends muted" aria-hidden="true"><span>${Formats.time(axis.from())}</span><span>${axis.to().plusSeconds(60).isAfter(frame.now()) ? "now" : Formats.time(axis.to())}</span></span>
    </div>
    <div class="row">
      <input id="moment-at" name="at" aria-label="Time in UTC, or revision" placeholder="10 minutes ago, or a revision" autocomplete="off" value="${moment.map(known -> known.time().map(Formats::time).orElse(known.parameter())).orElse(frame.parameter("at"))}">
      <button>Go</button>
      @if(!frame.parameter("at").isEmpty())
        <a class="button" href="${target.without("at").href()}">Now</a>
      @endif
    </div>
  </form>
  @for(String note : frame.momentNotes())
    <p class="notice">${Formats.sentence(note)}</p>
  @endfor
@endif
