@import gg.jte.Content
@import io.lodestone.api.KeyText
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@import io.lodestone.console.web.Frame
@import java.util.List
@import java.util.Locale
@param Frame frame
@param String title
@param String section
@param Content content
!{var cluster = frame.cluster();}
<!DOCTYPE html>
<html lang="en" data-theme="${frame.theme()}">
@template.part.head(frame = frame, title = title + cluster.map(known -> " · " + known.name()).orElse(""))
<body>
<a class="skip" href="#main">Skip to content</a>
<header class="top">
  <a class="brand" href="/"><img src="${frame.asset("icon.svg")}" alt="" width="20" height="20"><span>Lodestone</span></a>
  <nav aria-label="Console">
    <a href="/" aria-current="${section.equals("fleet") ? "page" : null}">Clusters</a>
    <a href="/activity" aria-current="${section.equals("activity") ? "page" : null}">Activity</a>
  </nav>
  <div class="tools">
    <button type="button" id="pause" class="quiet" aria-pressed="false" hidden>Pause</button>
    <button type="button" id="theme" class="quiet icon" aria-label="Switch between light and dark" hidden><svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><circle cx="8" cy="8" r="6.25" fill="none" stroke="currentColor" stroke-width="1.5"/><path d="M8 2a6 6 0 0 1 0 12z" fill="currentColor"/></svg></button>
    @if(frame.user().isPresent())
      <span class="user muted"><bdi>${KeyText.visible(frame.user().get().name())}</bdi> · ${Formats.words(frame.user().get().role())}</span>
      <form method="post" action="/logout"><input type="hidden" name="csrf" value="${frame.csrfToken()}"><button class="quiet">Log out</button></form>
    @endif
  </div>
</header>
<div class="shell">
@if(cluster.isPresent())
  <nav class="side" aria-label="Cluster">
    <details class="switcher">
      <summary><span id="cluster-state" data-live="with-others">@template.part.verdict(verdict = cluster.get().verdict())</span><b>${cluster.get().name()}</b></summary>
      <ul>
        @for(String name : frame.clusterNames())
          <li><a href="/clusters/${name}" aria-current="${name.equals(cluster.get().name()) ? "true" : null}">${name}</a></li>
        @endfor
      </ul>
    </details>
    <ul class="tabs">
      @for(String tab : List.of("Overview", "Keys", "Changes", "Usage", "Leases", "Users", "Inspections", "Backups", "Restore", "Migration", "Replicas"))
        !{String name = tab.toLowerCase(Locale.ROOT);}
        !{Link link = List.of("keys", "changes", "restore").contains(name) ? frame.then(name) : frame.to(name.equals("overview") ? "" : name);}
        @if(frame.hasRepository() || !name.equals("restore"))
          <li><a href="${link.href()}" aria-current="${name.equals(section) ? "page" : null}">${tab}</a></li>
        @endif
      @endfor
    </ul>
  </nav>
@endif
<main id="main" tabindex="-1">
  <p id="offline" class="notice problem" role="alert" hidden>The console is not responding. This page may be out of date.</p>
  @if(cluster.isPresent() && List.of("keys", "changes", "usage", "leases", "users").contains(section) && frame.switchedTo().isPresent())
    <p class="notice warning"><b>This is the old cluster, so what you see may be out of date.</b> <span>A <a href="${frame.to("migration").href()}">migration</a> has switched its clients to <bdi class="data">${frame.switchedTo().get()}</bdi>.</span></p>
  @endif
  ${content}
</main>
</div>
</body>
</html>
