@import io.lodestone.console.deletions.DeletionList
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@import io.lodestone.console.web.Frame
@param Frame frame
@param DeletionList list
@param boolean withCluster = false
@for(var deletion : list.items())
  <li>
    <p>@if(withCluster)<a href="/clusters/${deletion.cluster()}">${deletion.cluster()}</a>: @endif<b><bdi>${deletion.text()}</bdi></b>, <span class="muted">@template.part.time(frame = frame, at = deletion.at())${deletion.capturedLate() ? " or earlier" : ""}</span></p>
    @if(frame.mayChange() && deletion.undo().isPresent())
      <a class="button" href="${deletion.undo().get().href()}">${deletion.objects() && !list.hasKubeconfig() ? "Show the command…" : "Bring back…"}</a>
    @else
      <a href="${Link.to("/clusters/" + deletion.cluster() + "/changes").with("lineage", frame.parameter("lineage")).with("at", deletion.revision()).with("prefix", deletion.path()).with("kind", "deleted").href()}">Show the keys</a>
    @endif
  </li>
@endfor
@if(list.truncated())
  !{String cluster = list.items().get(0).cluster();}
  <li>
    <p class="muted">Showing only ${list.items().size()} of the deletions${withCluster ? " in " + cluster : ""}.</p>
    @if(frame.parameter("all").isEmpty())
      <a href="${Link.to("/clusters/" + cluster + "/moments").with("lineage", frame.parameter("lineage")).with("all", "true").href()}">Show more</a>
    @else
      <a href="${frame.to("changes").href()}">Find others under Changes</a>
    @endif
  </li>
@endif
@if(list.failure().isPresent())
  <li class="muted">The search for deletions has failed. ${Formats.sentence(list.failure().get().message())} ${Formats.sentence(list.failure().get().hint())}</li>
@endif
@if(list.lag().isPresent())
  <li class="muted">${Formats.sentence(list.lag().get())}</li>
@endif
