"""Shell functions of the gcloud script. gcloud has no state, so they look at what exists."""

RETRY = """\
# Google needs a minute or more until a new service, account or role can be used.
retry() {
  for seconds in 5 10 15 30 60 60; do
    "$@" && return
    [ $? = 1 ] || return 2
    echo "Trying again in $seconds seconds." >&2
    sleep "$seconds"
  done
  "$@"
}
quietly() { gcloud "$@" --project="$project" --quiet --format=none; }
apply() { retry quietly "$@"; }"""

ACCOUNTS = """\
# ADDRESS TITLE. An account with another title belongs to someone else, and is never changed.
ensure_account() {
  if ! title=$(gcloud iam service-accounts describe "$1" --project="$project" \\
      --format='value(displayName)' 2>/dev/null); then
    quietly iam service-accounts create "${1%@*}" --display-name="$2"
  elif [ "$title" != "$2" ]; then
    echo "$1 exists with another purpose. Delete it, or set its display name to: $2" >&2
    return 2
  fi
}
remove_account() {
  found=$(gcloud iam service-accounts list --project="$project" \\
    --format='value[separator=" "](email,displayName)') || return
  if printf '%s\\n' "$found" | grep -qxF "$1 $2"; then quietly iam service-accounts delete "$1"; fi
}"""

OPERATORS = """\
# Like quietly, for a grant to the operator. Waiting does not help if the organization forbids it.
admit_operator() {
  { said=$(quietly "$@" 2>&1 >&3) && code=0 || code=$?; } 3>&1
  [ -z "$said" ] || printf '%s\\n' "$said" >&2
  case $said in *"permitted customer"* | *allowedPolicyMember*)
    echo "Your organization restricts sharing by domain. Ask an administrator of its policies" \\
      "to add the operator's customer ID to iam.allowedPolicyMemberDomains (or the operator to" \\
      "iam.managed.allowedPolicyMembers) for $project. Then run this script again." >&2
    return 2 ;;
  esac
  return "$code"
}"""

ROLES = """\
# ID FLAGS
ensure_role() {
  if deleted=$(gcloud iam roles describe "$1" --project="$project" \\
      --format='value(deleted)' 2>/dev/null); then
    [ "$deleted" != True ] || quietly iam roles undelete "$1" || return
    quietly iam roles update "$@"
  else
    quietly iam roles create "$@"
  fi
}"""

GRANTS = """\
# PATTERN KEPT RESOURCE GROUP. Revokes the grants that match PATTERN and are not a line of KEPT.
revoke_others() {
  pattern=$1 kept=$2 resource=$3
  shift 3
  found=$(gcloud "$@" get-iam-policy "$resource" --project="$project" \\
    --flatten='bindings[].members' \\
    --format='value(bindings.role,bindings.members,bindings.condition.expression)') || return
  printf '%s\\n' "$found" | tr '\\t' ' ' | sed 's/ $//' | grep -E "$pattern" | grep -vixF "$kept" |
    while read -r role member _; do
      echo "Revoking $role from $member." >&2
      quietly "$@" remove-iam-policy-binding "$resource" --role="$role" --member="$member" --all ||
        exit
    done
}"""

POOLS = """\
# POOL FLAGS
ensure_pool() {
  if state=$(gcloud iam workload-identity-pools describe "$1" --location=global \\
      --project="$project" --format='value(state)' 2>/dev/null); then
    [ "$state" != DELETED ] || quietly iam workload-identity-pools undelete "$1" --location=global
  else
    quietly iam workload-identity-pools create "$@" --location=global
  fi
}
providers() { quietly iam workload-identity-pools providers "$@" --location=global; }
# PROVIDER POOL_FLAG FLAGS
ensure_provider() {
  if state=$(gcloud iam workload-identity-pools providers describe "$1" "$2" --location=global \\
      --project="$project" --format='value(state)' 2>/dev/null); then
    [ "$state" != DELETED ] || providers undelete "$1" "$2" || return
    providers update-oidc "$@"
  else
    providers create-oidc "$@"
  fi
}
remove_provider() {
  found=$(gcloud iam workload-identity-pools providers list "$2" --location=global \\
    --project="$project" --format='value(name.basename())') || return
  if printf '%s\\n' "$found" | grep -qxF "$1"; then providers delete "$1" "$2"; fi
}"""
