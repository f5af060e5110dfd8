@import io.lodestone.console.request.Failure
@import io.lodestone.console.text.Formats
@param Failure failure
<div class="notice problem" role="alert"><b>${Formats.sentence(failure.message())}</b> <span>${Formats.sentence(failure.hint())}</span></div>
