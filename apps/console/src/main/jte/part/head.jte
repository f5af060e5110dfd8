@import io.lodestone.console.web.Frame
@param Frame frame
@param String title
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Lodestone</title>
<link rel="icon" href="${frame.asset("icon.svg")}">
<link rel="stylesheet" href="${frame.asset("console.css")}">
<script src="${frame.asset("console.js")}" defer></script>
</head>
