@import io.lodestone.console.page.MigrationPage
@import io.lodestone.console.text.Formats
@import io.lodestone.console.web.Frame
@import java.util.List
@import java.util.Map
@param Frame frame
@param MigrationPage page
@template.part.layout(frame = frame, title = "Migration", section = "migration", content = @`
  @if(page.migration().isEmpty())
    <div class="heading"><h1>Migration</h1></div>
    <div class="card empty">
      <h2>No migration is set up</h2>
      <p>A migration moves this cluster to a new one while clients keep writing. Start it with <code>lodestone migrate run --config FILE</code> on this machine, and add that file to the console's settings:</p>
      @template.part.command(text = "console:\n  clusters:\n    " + frame.cluster().get().name() + ": {migration: /etc/lodestone/migration.yaml}")
    </div>
  @else
    !{var migration = page.migration().get();}
    <div id="migration" data-live>
      <div class="heading">
        <h1>Migration <span class="badge ${migration.failure().isPresent() ? "problem" : "accent"}">${migration.label()}</span></h1>
        <p class="muted">to <span class="data">${String.join(", ", migration.destination())}</span></p>
      </div>
      <div>
        @if(migration.failure().isPresent())
          @template.part.failure(failure = migration.failure().get())
        @endif
        @for(var warning : migration.warnings())
          <div class="notice problem" role="alert">${Formats.sentence(warning)}</div>
        @endfor
      </div>
      <dl class="card facts">
        @if(!migration.cutOver())
          <div><dt>Lag</dt><dd>${migration.replay().map(replay -> Formats.count(replay.lagRevisions(), "revision")).orElse(Formats.UNKNOWN)}</dd></div>
          <div><dt>Source writes</dt><dd>${migration.replay().map(replay -> Formats.decimal(replay.writtenPerSecond()) + "/s").orElse(Formats.UNKNOWN)}</dd></div>
          <div><dt>Replay rate</dt><dd>${migration.replay().map(replay -> Formats.decimal(replay.replayedPerSecond()) + "/s").orElse(Formats.UNKNOWN)}</dd></div>
          <div><dt>Catch-up</dt><dd>${migration.estimate()}</dd></div>
        @endif
        <div><dt>Pre-cutover check</dt><dd>${migration.rehearsedMillis().isPresent() ? "passed in " + Formats.seconds(migration.rehearsedMillis().getAsLong() / 1000.0) : "not run yet"}</dd></div>
        <div><dt>Final check</dt><dd>${migration.proof().map(proof -> proof.equals("HASH_KV") ? "HashKV matches" : proof.equals("FAILED") ? "the sides differ" : proof.equals("INCOMPLETE") ? "incomplete" : "digests match").orElse("not run yet")}</dd></div>
        <div><dt>Writes paused for</dt><dd>${migration.writersWaitedMillis().isPresent() ? Formats.seconds(migration.writersWaitedMillis().getAsLong() / 1000.0) : Formats.UNKNOWN}</dd></div>
        @if(migration.cutOver())
          <div><dt>Rollback pause</dt><dd>${migration.rollbackPause()}</dd></div>
        @endif
      </dl>
      <div>
        @if(migration.clients().isPresent())
          !{var clients = migration.clients().get();}
          <section class="card" aria-labelledby="clients-title">
            <h2 id="clients-title">Still at the ${clients.side()}</h2>
            <p class="padded">${Formats.sentence(clients.summary())} ${clients.traffic().map(traffic -> "It has " + Formats.count(traffic.watchers(), "watcher") + " and " + Formats.decimal(traffic.requestsPerSecond()) + " requests a second.").orElse("")}</p>
            @if(!clients.leases().isEmpty())
              <table class="dense">
                <thead><tr><th>Lease</th><th class="number">TTL</th><th>Keys</th></tr></thead>
                <tbody>
                  @for(var lease : clients.leases())
                    <tr><td class="data">${lease.id()}</td><td class="number">${lease.ttlSeconds()} s</td><td class="data">${String.join(", ", lease.keys())}</td></tr>
                  @endfor
                </tbody>
              </table>
            @endif
          </section>
        @endif
      </div>
      <div class="columns">
        <section class="card" aria-labelledby="phases-title">
          <h2 id="phases-title">Phases</h2>
          <ol class="phases padded">
            @for(var step : page.steps())
              <li class="${step.state()}" aria-current="${step.state().equals("current") ? "step" : null}"><span>${Formats.words(step.phase())}</span> <span class="muted">${step.state().equals("done") ? Formats.seconds(Math.max(1, step.millis()) / 1000.0) : step.state().equals("current") ? "now" : ""}</span></li>
            @endfor
          </ol>
        </section>
        <div>
          @for(var action : List.of(Map.entry("cutover", page.cutover()), Map.entry("rollback", page.rollback())))
            <section class="card" aria-labelledby="${action.getKey()}-title">
              <h2 id="${action.getKey()}-title">${action.getKey().equals("cutover") ? "Cutover" : "Rollback"}</h2>
              <div class="padded stack">
                @if(action.getKey().equals("cutover") && migration.cutOver() && !migration.cutoverFailed())
                  <p>The cutover is done.</p>
                @elseif(action.getKey().equals("rollback") && !migration.cutOver())
                  <p class="muted">A rollback becomes available after the cutover.</p>
                @elseif(migration.gaveUpRollback())
                  <p>The migration is finished, so the destination's writes are no longer kept for a rollback. To go back anyway, run <code>lodestone migrate rollback --merge</code>.</p>
                @else
                  @template.part.conditions(conditions = action.getValue())
                @endif
                @if(frame.mayChange() && action.getValue().stream().allMatch(condition -> condition.met()))
                  <p><a class="button primary" href="${frame.action(action.getKey()).href()}">${action.getKey().equals("cutover") ? "Cut over…" : "Roll back…"}</a></p>
                @endif
              </div>
            </section>
          @endfor
        </div>
      </div>
    </div>
  @endif
`)
