@import io.lodestone.console.keys.ValueDiff
@import io.lodestone.console.text.Formats
@param ValueDiff diff
@if(diff.lines().isEmpty())
  <p class="empty">${diff.equal() ? "The values are identical." : diff.masked() ? "The values differ only in masked data." : diff.truncated() ? "The values differ only in the part that is too long to show." : "The values differ only in whitespace or encoding."}</p>
@else
  <div class="code diff">
    @for(var line : diff.lines())
      @if(line.change() == ValueDiff.Change.ADDED)
        <ins>${line.text()}</ins>
      @elseif(line.change() == ValueDiff.Change.REMOVED)
        <del>${line.text()}</del>
      @else
        <div class="${Formats.token(line.change())}">${line.text()}</div>
      @endif
    @endfor
  </div>
  @if(diff.truncated())
    <p class="foot muted">These values are long, so only their first parts are compared.</p>
  @endif
@endif
