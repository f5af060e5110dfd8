@param String text
<div class="command"><pre>${text}</pre><button type="button" class="copy" hidden>Copy</button></div>
