-- Makes the decisions that ingress-nginx makes in Lua, for Services with one pod and weights of 0 or 100.
-- Written for this test, from the rules in its lua_ingress.lua, balancer.lua and balancer/sticky.lua.

local CHOICES = { always = true, never = false }

local function cookie_name(upstream)
  return upstream.cookie.name or "INGRESSCOOKIE"
end

-- Returns the name of the upstream that set the request's affinity cookie, if there is one.
local function session(upstream)
  local value = upstream.cookie and ngx.var["cookie_" .. cookie_name(upstream)]
  return value and value:match("|(.*)")
end

local function by_header(policy)
  local sent = policy.by_header and ngx.var["http_" .. policy.by_header:gsub("-", "_")]
  if not sent then
    return nil
  elseif policy.by_header_value then
    return sent == policy.by_header_value or nil
  elseif policy.by_header_pattern then
    return ngx.re.find(sent, policy.by_header_pattern) and true
  end
  return CHOICES[sent]
end

local function selects_canary(policy)
  local choice = by_header(policy)
  if choice == nil and policy.by_cookie then
    choice = CHOICES[ngx.var["cookie_" .. policy.by_cookie] or ""]
  end
  return choice or (choice == nil and policy.weight == "100")
end

local function set_cookie(name, upstream, path)
  local cookie = upstream.cookie
  local host = ngx.var.server_name == "_" and "_" or ngx.var.host
  if upstream.paths[host .. " " .. path] or upstream.paths[host:gsub("^[^.]+", "*") .. " " .. path] then
    return cookie_name(upstream) .. "=pod|" .. name .. "; HttpOnly; Path=" .. (cookie.path or path)
      .. (cookie.max_age and "; Max-Age=" .. cookie.max_age or "")
      .. (cookie.samesite and "; SameSite=" .. cookie.samesite or "")
      .. (ngx.var.https == "on" and "; Secure" or "")
  end
end

-- Takes the upstreams that have a pod, and returns the handler for the rewrite phase of a location.
return function(upstreams)
  return function(path, redirects_to_https)
    if redirects_to_https and ngx.var.scheme == "http" then
      return ngx.redirect("https://" .. ngx.var.host .. ngx.var.request_uri:gsub("/$", ""), 308)
    end
    local name = ngx.var.upstream
    local main = upstreams[name]
    if not main then
      return name == "absent" or ngx.exit(503)
    end
    local canary = upstreams[main.alternative or ""]
    if canary and session(main) ~= name
      and (session(canary) == main.alternative or selects_canary(canary.policy)) then
      name = main.alternative
    end
    ngx.var.upstream = name
    if upstreams[name].cookie and not session(upstreams[name]) then
      ngx.var.affinity_cookie = set_cookie(name, upstreams[name], path)
    end
  end
end
