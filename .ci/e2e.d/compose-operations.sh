# Operates the projects edge, blog and wiki in the directory "compose". Each command line is also valid for Docker Compose.

part_compose_operations() {
  check 'an image is made from nginx, PHP, PostgreSQL and Redis' compose_image
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --data-dir "$data"
  check 'the nodes load the image' "$kontiki" image load --data-dir "$data" "$work/compose.tar"
  check 'run --rm starts the database and migrates it' blog_is_migrated
  check 'a failed migration returns its exit code, and run --rm leaves nothing' failed_migration
  check 'a reverse proxy project serves two other projects' proxy_serves_projects
  check 'the proxy does not reach the database' fails 'no response' compose edge exec -T proxy /usr/lib/postgresql/15/bin/pg_isready -h db.blog
  check "a tenant neither reaches a shared network nor takes a name on it" tenant_is_kept_out
  check 'a dump through exec restores the database' dump_is_restored
  check 'exec and run work in a terminal' terminal_sessions
  check 'a signal stops and deletes the container of run' run_is_interrupted
  check 'the data survives stop, start and restart' blog_is_restarted
  check 'a global service and a Job stop and start' other_workloads_restart
  check 'down removes the names and the access of a project' wiki_leaves
  stop_cluster
}

proxy_get() { curl -fsS -m 5 "http://$(compose edge port proxy 80)$1"; }
one_off_objects() { "$kubectl" get jobs,pods,networkpolicies,secrets,services -A -o name | grep -- -run-; }
no_one_off_objects() { ! one_off_objects; }

blog_is_migrated() {
  echo "create table posts (title text); insert into posts values ('first')" | compose blog run --rm app psql -v ON_ERROR_STOP=1 >"$work/migration" &&
    diff "$work/migration" <(printf 'CREATE TABLE\nINSERT 0 1\n') && says '^db$' compose blog ps --services
}
failed_migration() {
  compose blog run --rm -T app psql -v ON_ERROR_STOP=1 <<<'create table posts ()' 2>"$work/errors"
  [ $? = 3 ] && grep 'already exists' "$work/errors" && no_one_off_objects
}
proxy_serves_projects() {
  compose blog up -d && compose wiki up -d && compose edge up -d &&
    within 30 says '^posts: first$' proxy_get /blog/ && says 'hit app-' proxy_get /wiki/
}

tenant_compose() { # tenant_compose ARGUMENT...: a project that asks for the network "web" and the name "shop"
  printf 'services: {shop: {image: kontiki/kubia, restart: always, networks: [web]}}\nnetworks: {web: {external: true}}\n' |
    KUBECONFIG=$work/tenant.kubeconfig "$kontiki" compose -p tenant -f - "$@"
}
tenant_is_kept_out() {
  local tenant=("$kubectl" --kubeconfig "$work/tenant.kubeconfig") token
  "$kubectl" create namespace tenant && "$kubectl" create serviceaccount -n tenant user &&
    "$kubectl" create rolebinding -n tenant user --clusterrole edit --serviceaccount tenant:user &&
    token=$("$kubectl" create token -n tenant user) && "$kubectl" config view --minify --flatten >"$work/tenant.kubeconfig" &&
    "${tenant[@]}" config set-credentials tenant --token "$token" && "${tenant[@]}" config set-context --current --user tenant || return 1
  says 'cannot join the external network web' tenant_compose up -d && compose edge up -d &&
    says 'hit shop-' tenant_compose exec -T shop wget -qO- http://shop:8080/ &&
    says '^unreachable$' tenant_compose exec -T shop sh -c 'timeout 3 wget -qO- http://app.wiki:8080/ || echo unreachable' &&
    fails 'bad address' compose edge exec -T proxy timeout 9 wget -qO- http://shop:8080/ && tenant_compose down
}

dump_is_restored() {
  compose blog exec -T -u app db pg_dump -Fc postgres >"$work/dump" </dev/null &&
    compose blog exec -u app db psql -c 'drop table posts' postgres </dev/null &&
    compose blog exec -T -u app db pg_restore -d postgres <"$work/dump" && says '^posts: first$' proxy_get /blog/
}

in_terminal() { # in_terminal PROJECT ARGUMENTS: types a line once the container has printed "ready"
  : >"$work/typescript"
  # shellcheck disable=SC2094
  { within 90 grep -q '^ready' "$work/typescript" && echo typed && within 30 grep -q '^got' "$work/typescript"; } |
    timeout 150 script -qefc "'$kontiki' compose --project-directory '$root/.ci/e2e.d/compose/$1' $2" /dev/null >"$work/typescript"
  echo "exit $?" && cat "$work/typescript"
}
terminal_sessions() {
  # shellcheck disable=SC2016
  local verb script='echo ready; read -r line; echo "got $line $(tty)"; exit 4'
  for verb in exec 'run --rm --entrypoint env'; do
    in_terminal wiki "$verb app sh -c '$script'" >"$work/session"
    grep '^exit 4' "$work/session" && grep '^got typed /dev/pts' "$work/session" || { cat "$work/session"; return 1; }
  done
}
run_is_interrupted() {
  local client
  "$kontiki" compose --project-directory "$root/.ci/e2e.d/compose/wiki" run --rm --entrypoint env app sh -c 'echo ready; sleep 999' >"$work/output" </dev/null &
  client=$!
  within 90 grep ready "$work/output" && compose wiki up -d --remove-orphans && one_off_objects
  local code=$?
  kill "$client"
  wait "$client"
  [ $code = 0 ] && no_one_off_objects
}

blog_is_restarted() {
  compose blog stop && says 'db +0/0 +<none> +stopped' compose blog ps && compose blog start && compose blog restart db &&
    compose edge restart && within 30 says '^posts: first$' proxy_get /blog/
}
other_workloads_restart() {
  local services='agent: {<<: *s, stop_grace_period: 1s, deploy: {mode: global}}, once: {<<: *s, entrypoint: "true", deploy: {mode: replicated-job}}' job
  inline_project kinds "$services" up -d && job=$(inline_project kinds "$services" ps -aq once) &&
    "$kontiki" compose -p kinds stop && lacks . "$kontiki" compose -p kinds ps -q &&
    "$kontiki" compose -p kinds start && says 'agent +2/2' "$kontiki" compose -p kinds ps &&
    within 30 lacks "$job" "$kontiki" compose -p kinds ps -aq once &&
    "$kontiki" compose -p kinds stop && says 'agent +2/2' inline_project kinds "$services" up -d && "$kontiki" compose -p kinds down
}
wiki_leaves() {
  compose wiki down && lacks wiki "$kubectl" get services,networkpolicies -A -l compose.kontiki.io/peer &&
    says '^posts: first$' proxy_get /blog/
}
