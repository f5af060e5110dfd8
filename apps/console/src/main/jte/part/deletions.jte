@import io.lodestone.console.web.Frame
@param Frame frame
@param String id = "deletions"
<%-- This must be the last part of its page, so that nothing moves when it has loaded. --%>
<div id="${id}" data-details="${frame.to("moments").with("target", frame.parameter("target")).href()}"><noscript><p><a href="${frame.to("moments").href()}">Recent deletions</a></p></noscript></div>
