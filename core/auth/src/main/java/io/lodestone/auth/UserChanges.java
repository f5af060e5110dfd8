package io.lodestone.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.authpb.User;
import io.lodestone.api.etcdserverpb.AuthUserAddRequest;
import io.lodestone.api.etcdserverpb.AuthUserAddResponse;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordResponse;
import io.lodestone.api.etcdserverpb.AuthUserDeleteResponse;
import io.lodestone.api.etcdserverpb.AuthUserGetResponse;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.lodestone.api.etcdserverpb.AuthUserGrantRoleResponse;
import io.lodestone.api.etcdserverpb.AuthUserListResponse;
import io.lodestone.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.lodestone.api.etcdserverpb.AuthUserRevokeRoleResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Applies requests that read or change users. A refused request changes nothing. Confined to the
 * apply thread.
 */
final class UserChanges {
  private final AuthTables tables;
  private final LoggedPasswords passwords;

  UserChanges(AuthTables tables, LoggedPasswords passwords) {
    this.tables = tables;
    this.passwords = passwords;
  }

  Message add(AuthUserAddRequest request) {
    if (request.getName().isEmpty()) {
      throw new StoreException(ErrorCode.USER_EMPTY);
    }
    if (tables.accounts().user(request.getName()).isPresent()) {
      throw new StoreException(ErrorCode.USER_EXISTS);
    }
    User.Builder user =
        User.newBuilder()
            .setName(ByteString.copyFromUtf8(request.getName()))
            .setOptions(request.getOptions());
    if (!request.getOptions().getNoPassword()) {
      user.setPassword(passwords.stored(request.getPassword(), request.getHashedPassword()));
    }
    tables.put(user.build());
    tables.commit();
    return AuthUserAddResponse.getDefaultInstance();
  }

  Message delete(String name) {
    if (tables.enabled() && name.equals(AuthView.ROOT)) {
      throw new StoreException(ErrorCode.INVALID_AUTH_MANAGEMENT);
    }
    tables.remove(tables.user(name));
    tables.commit();
    return AuthUserDeleteResponse.getDefaultInstance();
  }

  Message changePassword(AuthUserChangePasswordRequest request) {
    User.Builder user = tables.user(request.getName()).toBuilder().clearPassword();
    if (!user.getOptions().getNoPassword()) {
      user.setPassword(passwords.stored(request.getPassword(), request.getHashedPassword()));
    }
    tables.put(user.build());
    tables.commit();
    return AuthUserChangePasswordResponse.getDefaultInstance();
  }

  /**
   * Grants a role to a user. The root role can be granted before it exists; a role that the user
   * has already changes nothing.
   */
  Message grantRole(AuthUserGrantRoleRequest request) {
    User user = tables.user(request.getUser());
    if (!request.getRole().equals(AuthView.ROOT)) {
      tables.role(request.getRole());
    }
    if (!user.getRolesList().contains(request.getRole())) {
      List<String> roles = new ArrayList<>(user.getRolesList());
      roles.add(request.getRole());
      roles.sort(
          Comparator.comparing(
              ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator()));
      tables.put(user.toBuilder().clearRoles().addAllRoles(roles).build());
      tables.commit();
    }
    return AuthUserGrantRoleResponse.getDefaultInstance();
  }

  Message revokeRole(AuthUserRevokeRoleRequest request) {
    if (tables.enabled()
        && request.getName().equals(AuthView.ROOT)
        && request.getRole().equals(AuthView.ROOT)) {
      throw new StoreException(ErrorCode.INVALID_AUTH_MANAGEMENT);
    }
    User user = tables.user(request.getName());
    if (!user.getRolesList().contains(request.getRole())) {
      throw new StoreException(ErrorCode.ROLE_NOT_GRANTED);
    }
    tables.put(without(user, request.getRole()));
    tables.commit();
    return AuthUserRevokeRoleResponse.getDefaultInstance();
  }

  static User without(User user, String role) {
    return user.toBuilder()
        .clearRoles()
        .addAllRoles(user.getRolesList().stream().filter(name -> !name.equals(role)).toList())
        .build();
  }

  Message get(String name) {
    return AuthUserGetResponse.newBuilder().addAllRoles(tables.user(name).getRolesList()).build();
  }

  Message list() {
    AuthUserListResponse.Builder response = AuthUserListResponse.newBuilder();
    tables.users().forEach(user -> response.addUsersBytes(user.getName()));
    return response.build();
  }
}
