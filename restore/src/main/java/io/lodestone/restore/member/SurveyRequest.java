package io.lodestone.restore.member;

import io.lodestone.kubernetes.codec.ValueSample;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.RecoveryPlan;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery will work with.
 *
 * @param installation names one of several
 * @param keys empty if the encryption keys need no check, as in a rejoin
 * @param resumes the plan that is continued
 * @param undoes the recovery that is taken back
 * @param clusterUrls URLs of the source's members, which tell its installation from others
 */
public record SurveyRequest(
    Optional<String> installation,
    List<KeptFile> files,
    MemberLogin login,
    boolean replacesFiles,
    HostMap map,
    Optional<Keys> keys,
    Optional<RecoveryPlan> resumes,
    Optional<RecoveryPlan> undoes,
    List<String> clusterUrls) {

  public SurveyRequest(
      Optional<String> installation,
      List<KeptFile> files,
      MemberLogin login,
      boolean replacesFiles,
      HostMap map) {
    this(
        installation,
        files,
        login,
        replacesFiles,
        map,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  public SurveyRequest(Optional<String> installation, List<KeptFile> files, MemberLogin login) {
    this(installation, files, login, false, HostMap.NONE);
  }

  public SurveyRequest forCluster(List<String> urls) {
    return new SurveyRequest(
        installation, files, login, replacesFiles, map, keys, resumes, undoes, urls);
  }

  public SurveyRequest replacingFiles() {
    return new SurveyRequest(
        installation, files, login, true, map, keys, resumes, undoes, clusterUrls);
  }

  public SurveyRequest with(MemberLogin other) {
    return new SurveyRequest(
        installation, files, other, replacesFiles, map, keys, resumes, undoes, clusterUrls);
  }

  public SurveyRequest with(List<KeptFile> kept) {
    return new SurveyRequest(
        installation, kept, login, replacesFiles, map, keys, resumes, undoes, clusterUrls);
  }

  /**
   * What the check of the API server's encryption keys needs.
   *
   * @param hasKeptFiles whether the machine's files were kept at the point
   * @param filesAtPoint the encryption configurations among those
   * @param laterFiles other versions of them that were kept
   * @param values how the point is encrypted; empty until a survey has asked for that
   */
  public record Keys(
      boolean hasKeptFiles,
      List<KeptFile> filesAtPoint,
      List<KeptFile> laterFiles,
      Optional<List<ValueSample>> values) {}
}
