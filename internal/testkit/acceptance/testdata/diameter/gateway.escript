#!/usr/bin/env escript
%% A packet gateway on Erlang's Diameter stack, which checks each answer against the grammar of RFC 4006.
%% For each ADDRESS PORT it runs one data session with three rating groups, and prints a line for each answer.
-module(gateway).
-mode(compile).
-export([main/1, peer_up/3, peer_down/3, pick_peer/4, prepare_request/3, prepare_retransmit/3,
         handle_answer/4, handle_error/4, handle_request/3]).
-define(HOST, "pgw.example.net").

main([Imsi | Servers]) ->
    lists:foreach(fun load/1, ["rfc4005_nas", "rfc4006_cc"]),
    ok = diameter:start(),
    each(Imsi, Servers).

load(Name) ->
    File = filename:join([code:lib_dir(diameter), "examples", "dict", Name ++ ".dia"]),
    {ok, [Forms]} = diameter_make:codec(File, [return, forms, {name, Name}, {inherits, "common/diameter_gen_base_rfc6733"}]),
    {ok, Module, Code} = compile:forms(Forms, [no_copt, no_ssa_opt, no_postopt]),
    code:load_binary(Module, File, Code).

each(_, []) -> ok;
each(Imsi, [Address, Port | Rest]) ->
    ok = diameter:start_service(Port, [{'Origin-Host', ?HOST}, {'Origin-Realm', "example.net"}, {'Vendor-Id', 0},
        {'Product-Name', "gateway"}, {'Auth-Application-Id', [4]}, {decode_format, map},
        {application, [{alias, cc}, {dictionary, rfc4006_cc}, {module, ?MODULE}, {answer_errors, callback}]}]),
    diameter:subscribe(Port),
    {ok, Ip} = inet:parse_address(Address),
    diameter:add_transport(Port, {connect, [{transport_config, [{raddr, Ip}, {rport, list_to_integer(Port)}]}]}),
    receive {diameter_event, Port, Event} when element(1, Event) == up -> ok after 60000 -> halt(1) end,
    Session = diameter:session_id(?HOST),
    [show(diameter:call(Port, cc, request(Session, Imsi, Type), [{timeout, 30000}])) || Type <- [1, 2, 3]],
    diameter:stop_service(Port),
    each(Imsi, Rest).

%% Each group asks for 4 MB, and reports 1 MB up and 1 MB down.
request(Session, Imsi, Type) ->
    ['CCR' | #{'Session-Id' => Session, 'Origin-Host' => ?HOST, 'Origin-Realm' => "example.net",
        'Destination-Realm' => "main.meridian", 'Auth-Application-Id' => 4, 'Service-Context-Id' => "32251@3gpp.org",
        'CC-Request-Type' => Type, 'CC-Request-Number' => Type - 1,
        'Subscription-Id' => [#{'Subscription-Id-Type' => 1, 'Subscription-Id-Data' => Imsi}],
        'Multiple-Services-Credit-Control' => [#{'Rating-Group' => [Group],
            'Requested-Service-Unit' => [#{'CC-Total-Octets' => [4000000]} || Type < 3],
            'Used-Service-Unit' => [#{'CC-Input-Octets' => [1000000], 'CC-Output-Octets' => [1000000]} || Type > 1]}
            || Group <- [10, 20, 30]]}].

show({['CCA' | #{'Result-Code' := Code} = Answer], []}) ->
    io:format("~w~s~n", [Code, [io_lib:format(" ~w:~w", [Group, Bytes])
        || #{'Rating-Group' := [Group], 'Granted-Service-Unit' := [#{'CC-Total-Octets' := [Bytes]}]}
           <- maps:get('Multiple-Services-Credit-Control', Answer, [])]]);
show(Other) -> io:format("~0p~n", [Other]).

peer_up(_, _, State) -> State.
peer_down(_, _, State) -> State.
pick_peer([Peer | _], _, _, _) -> {ok, Peer}.
prepare_request(Packet, _, _) -> {send, Packet}.
prepare_retransmit(Packet, _, _) -> {send, Packet}.
handle_answer(Packet, _, _, _) -> {element(4, Packet), element(6, Packet)}. % the message and its errors
handle_error(Reason, _, _, _) -> {error, Reason}.
handle_request(_, _, _) -> discard.
