@import io.lodestone.console.web.Frame
@import io.lodestone.console.web.LoginForm
@param Frame frame
@param LoginForm page
<!DOCTYPE html>
<html lang="en" data-theme="${frame.theme()}">
@template.part.head(frame = frame, title = "Log in")
<body>
<main class="login">
  <h1><img src="${frame.asset("icon.svg")}" alt="" width="32" height="32"> Lodestone</h1>
  @if(page.failure().isPresent())
    @template.part.failure(failure = page.failure().get())
  @endif
  <div class="card padded stack">
    @if(page.byLink())
      <p>To log in, open the link that the console printed in its terminal. Each link works once.</p>
      @if(page.linkPrinted())
        <p class="notice fine" role="status">A new link has been printed in that terminal.</p>
      @endif
      <form class="stack" method="post" action="/login/link"><button class="primary">Print a new link</button></form>
    @endif
    @if(page.byProvider())
      <a class="button primary" href="${page.href("/login/oidc")}">Log in with single sign-on</a>
    @endif
    @if(page.byPassword())
      <form class="stack" method="post" action="${page.href("/login")}">
        <label class="field">Name <input name="name" autocomplete="username" autocapitalize="off" required autofocus></label>
        <label class="field">Password <input name="password" type="password" autocomplete="current-password" required></label>
        <button class="${page.byProvider() ? "" : "primary"}">Log in</button>
      </form>
    @endif
  </div>
</main>
</body>
</html>
