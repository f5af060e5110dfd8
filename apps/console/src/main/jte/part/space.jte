@import io.lodestone.console.text.Formats
@param long size
@param long quota
<span class="space"><span>${Formats.bytes((double) size)} <span class="muted">of ${Formats.bytes((double) quota)}</span></span>@template.part.bar(share = (double) size / quota, tone = size >= quota ? "problem" : size >= 0.8 * quota ? "warning" : "")</span>
