package dev.steppe.access;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the {@link TemplateRights} of views, and decodes policies only after a change of ACLs. Owned by one thread. */
public final class TemplateRightsCache {
    private static final String STRICT_KEY = Tables.STRICT_TEMPLATES.storedKey("");

    private Predicate<StateView> areAclsEnforced = view -> AclTables.marker(view) != null;
    private @Nullable KeyValue marker;
    private TemplateRights latest = TemplateRights.OPEN;

    /** Sets in which states ACLs count; by default once the region has any. */
    public void enforce(Predicate<StateView> newAreAclsEnforced) {
        areAclsEnforced = newAreAclsEnforced;
    }

    /** The rights in {@code view} if ACLs count there. Decodes all policies. Any thread. */
    public static TemplateRights enforcedIn(StateView view) {
        try {
            return new TemplateRights(true, isStrict(view), AclTables.attachedPolicies(view));
        } catch (UnreadableRow unreadable) {
            return new TemplateRights(true, isStrict(view), null);
        }
    }

    private static boolean isStrict(StateView view) {
        return view.keyValue(STRICT_KEY) != null;
    }

    /**
     * The rights in {@code view}. Returns the same instance as before while the rights are equal, so a new token is no
     * change.
     */
    @SuppressWarnings("ReferenceEquality") // A restored snapshot may have an equal marker and other policies.
    public TemplateRights in(StateView view) {
        if (!areAclsEnforced.test(view)) {
            return TemplateRights.OPEN;
        }
        KeyValue current = AclTables.marker(view);
        if (!latest.isEnforced() || current != marker || isStrict(view) != latest.isStrict()) {
            marker = current;
            TemplateRights found = enforcedIn(view);
            latest = found.equals(latest) ? latest : found;
        }
        return latest;
    }
}
