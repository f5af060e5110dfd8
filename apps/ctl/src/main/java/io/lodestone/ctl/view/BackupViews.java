package io.lodestone.ctl.view;

import java.io.IOException;
import java.util.Optional;

/**
 * Keeps the repository open that was read last, and the view of the moment that was read last.
 * Confined to one thread.
 */
public final class BackupViews implements AutoCloseable {
  private final BackupOpener opener;
  private Optional<Opened> opened = Optional.empty();
  private Optional<BackupView> view = Optional.empty();
  private Optional<BackupOpener.Point> viewed = Optional.empty();

  private record Opened(
      BackupOpener.Location location, KubernetesStorage storage, BackupOpener.History history) {}

  public BackupViews(BackupOpener opener) {
    this.opener = opener;
  }

  public BackupView at(BackupOpener.Location location, KubernetesStorage storage, String moment)
      throws IOException {
    if (opened
        .filter(last -> last.location().equals(location) && last.storage().equals(storage))
        .isEmpty()) {
      close();
      opened = Optional.of(new Opened(location, storage, opener.open(location)));
    }
    BackupOpener.History history = opened.orElseThrow().history();
    BackupOpener.Point point = history.point(moment);
    if (view.isEmpty() || !viewed.equals(Optional.of(point))) {
      closeView();
      viewed = Optional.of(point);
      view =
          Optional.of(new BackupView(history.contents(point.lineage()), point.revision(), storage));
    }
    return view.orElseThrow();
  }

  private void closeView() throws IOException {
    if (view.isPresent()) {
      BackupView last = view.get();
      view = Optional.empty();
      last.close();
    }
  }

  @Override
  public void close() throws IOException {
    if (opened.isPresent()) {
      BackupOpener.History history = opened.get().history();
      opened = Optional.empty();
      try (history) {
        closeView();
      }
    }
  }
}
