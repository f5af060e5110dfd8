@import io.lodestone.console.web.Frame
@param Frame frame
<div id="deletions" data-details="${frame.to("moments").href()}"><noscript><p><a href="${frame.to("moments").href()}">Recent deletions</a></p></noscript></div>
