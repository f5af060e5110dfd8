/** The remedies that failures and findings of a repository name. They depend on nothing in it. */
@NullMarked
package io.lodestone.repository.remedy;

import org.jspecify.annotations.NullMarked;
