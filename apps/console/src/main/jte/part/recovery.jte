@import io.lodestone.api.KeyText
@import io.lodestone.console.request.Parameters
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import io.lodestone.restore.plan.RecoveryPlan
@param Frame frame
@param RecoveryPlan plan
@param String command
!{var point = plan.point();}
<dl class="plan">
  <dt>Restores</dt><dd>Revision ${Formats.number(point.revision())}, the state at ${Formats.time(point.stateAt())}.</dd>
  <dt>Loses</dt><dd>${point.lostRevisions() > 0 ? Formats.count(point.lostRevisions(), "later revision") + ", and anything" : "Anything"} written after ${Formats.time(point.knownUntil())}.</dd>
  <dt>Continues at</dt><dd>Revision ${Formats.number(plan.newRevision())}, so that no client sees the revision go backwards.</dd>
  <dt>Members</dt><dd>@for(var member : plan.members())<span class="line"><bdi>${KeyText.visible(member.name())}</bdi> <bdi class="data muted">${KeyText.visible(String.join(", ", member.peerUrls()))}</bdi></span>@else The backup records none. Add <code>--initial-cluster</code>, or list the hosts below.@endfor</dd>
  <dt>On each machine</dt><dd>Restores next to the old data, stops the member and any Kubernetes control plane, swaps the data, restarts, and verifies the member's hash. The old data is kept for <code>lodestone recover --undo</code>.</dd>
</dl>
<form id="command-form" class="stack" action="${frame.to("restore").path()}">
  @template.part.hidden(values = frame.to("restore").with("at", point.revision()).with("target", "recover").parameters())
  <label class="field">SSH hosts (leave empty to run the command on each member's machine) <input class="data" name="hosts" value="${frame.parameter("hosts")}" placeholder="root@cp1,root@cp2,root@cp3" spellcheck="false"></label>
  <p class="row"><label><input type="checkbox" name="replaceRunning" value="true" checked="${new Parameters(frame.here().parameters()).flag("replaceRunning")}"> Replace the cluster even if it still has a quorum</label> <button data-without-script>Update the command</button></p>
</form>
@template.part.command(text = command)
<p class="muted">The command finds out how etcd runs on each machine, shows the full plan, and asks before it changes anything.${command.matches("(?s).*--repository '?(s3|minio)://.*") ? " Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the bucket first." : ""}</p>
