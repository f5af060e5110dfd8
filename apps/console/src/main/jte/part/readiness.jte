@import io.lodestone.console.page.RestoreReadiness
@param RestoreReadiness readiness
<div class="answer ${readiness.answer().tone()}">
  <h2 id="restore-title" class="muted">Can I restore?</h2>
  <p><b>${readiness.answer().words()}</b> <span>${readiness.text()}</span></p>
</div>
